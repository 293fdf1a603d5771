# One partition with the load that each of a thousand has in partitions-1000.yaml.
apiVersion: waggle/v1alpha1
name: bench-partitions-1
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 30/m, until: 20s }
exporters:
  - { id: prompt, type: recorder }
