# Cost per record over time: the same load for 60 minute(s).
apiVersion: waggle/v1alpha1
name: bench-long-60m
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 60m }
exporters:
  - { id: prompt, type: recorder }
