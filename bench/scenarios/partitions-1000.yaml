# A thousand partitions over a hundred brokers, no faults.
apiVersion: waggle/v1alpha1
name: bench-partitions-1000
cluster: { preset: small, costs: fast, version: generic,
  brokers: 100, partitions: 1000, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 500/s, until: 20s }
exporters:
  - { id: prompt, type: recorder }
