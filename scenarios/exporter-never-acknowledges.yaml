# Question: how far does the log grow while one exporter acknowledges nothing, and does it shrink
# again once that exporter is mended?
#
# The lowest position of all exporters holds the log. The other exporter must not suffer.
apiVersion: waggle/v1alpha1
name: exporter-never-acknowledges
question: How far does the log grow while one exporter acknowledges nothing, and does it shrink again?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 3m }
exporters:
  - { id: stuck, type: faulty, args: { mode: never-acks, mendAfter: 120s } }
  - { id: healthy, type: recorder }
expect:
  - { that: logBytes, per: replica, at: peak, min: 4MiB }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
  - { that: duplicates.ratio, exporter: healthy, max: 0% }
