# Question: does disabling a stuck exporter unblock the other exporters and log compaction?
#
# It refuses every record, so nobody gets the next one, and nothing of the log may be cut. Once it is
# disabled its position is gone on every replica; the log is cut to what the other one needs.
apiVersion: waggle/v1alpha1
name: stuck-exporter-disabled
question: Does disabling a stuck exporter unblock the other exporters and log compaction?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 4m }
exporters:
  - { id: healthy, type: recorder }
  - { id: stuck, type: recorder }
faults:
  - { at: 10s, fault: exporter.error, exporter: stuck, for: 10m, idleCluster: true }
steps:
  - { at: 2m, do: disableExporter, exporter: stuck }
expect:
  - { that: logBytes, per: replica, at: peak, min: 3MiB }
  - { that: logBytes, per: replica, at: end, max: 3MiB }
seeds: { demo: 2, ci: 20, nightly: 200 }
