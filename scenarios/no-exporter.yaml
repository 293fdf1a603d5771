# Question: without exporters, is the log compacted as soon as the engine no longer needs it?
#
# Then only what was processed bounds the log. A leader dies, so that this holds for a new leader as well.
apiVersion: waggle/v1alpha1
name: no-exporter
question: Without exporters, is the log compacted as soon as the engine no longer needs it?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 30/s, until: 5m }
exporters: []
faults:
  - { at: 150s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: log.compacted, min: 6 }
  - { that: reached, event: exporter.export, max: 0 }
  - { that: logBytes, per: replica, at: peak, max: 32MiB, because: 50 MiB were written to it }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
