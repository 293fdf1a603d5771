# Cost per record over a day: an instance a second for 24h.
apiVersion: waggle/v1alpha1
name: bench-slow-24h
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 24h }
exporters:
  - { id: prompt, type: recorder }
