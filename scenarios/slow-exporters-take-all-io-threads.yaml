# Question: what does a broker do when slow exporters block both of its I/O threads?
#
# One broker leads three partitions and has two I/O threads, as in Zeebe. The exporter takes 400 ms for
# each record of partitions 1 and 2 for a minute: the director of partition 3 gets a thread only between
# two calls of the others. Nothing may be lost, and the log must fall once the exporter is mended.
apiVersion: waggle/v1alpha1
name: slow-exporters-take-all-io-threads
question: What does a broker do when slow exporters block both of its I/O threads?
cluster: { preset: small, costs: fast, version: generic, brokers: 1, partitions: 3, replicationFactor: 1 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 10/s, until: 2m }
exporters:
  - { id: slow, type: faulty, args: { mode: slow, delay: 400ms, partitions: [1, 2], mendAfter: 60s } }
  - { id: fast, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: slow, max: 0% }
  - { that: duplicates.ratio, exporter: fast, max: 0% }
  - { that: logBytes, per: replica, at: peak, min: 6MiB, because: "partition 3 waits for a thread; with one free it needs 5MiB" }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
