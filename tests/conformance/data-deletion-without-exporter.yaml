# Row S8: without an exporter what was processed is enough for leader and followers to delete segments.
apiVersion: waggle/v1alpha1
name: conformance-data-deletion-without-exporter
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 50/s, until: 70s }
exporters: []
expect:
  - { that: reached, event: log.compacted, min: 3, because: each of three replicas }
  - { that: logBytes, per: replica, at: end, max: 4MiB, because: three times as much was written to it }
