# Question: does a slow exporter slow down a fast one in the same partition, and is any record lost?
#
# They share one director thread: each record waits for 15 ms in the slow one, so both lag as far behind
# the log. When the load ends they catch up together, and the log is deleted. Processing does not wait.
apiVersion: waggle/v1alpha1
name: slow-exporter-beside-a-fast-one
question: Does a slow exporter slow down a fast one in the same partition, and is any record lost?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 3/s, until: 2m }
exporters:
  - { id: slow, type: faulty, args: { mode: slow, delay: 15ms } }
  - { id: fast, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: slow, max: 0% }
  - { that: duplicates.ratio, exporter: fast, max: 0% }
  - { that: logBytes, per: replica, at: peak, min: 2MiB, because: the backlog holds the log }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
