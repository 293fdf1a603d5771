# Snapshots on the minute let whole segments go, on leader and followers alike.
apiVersion: waggle/v1alpha1
name: golden-compaction
cluster: { preset: small, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, costs: none }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 70s }
exporters: [{ id: recorder, type: recorder }]
