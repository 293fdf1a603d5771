# Cost per record over a day: an instance a second for 10m.
apiVersion: waggle/v1alpha1
name: bench-slow-10m
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 10m }
exporters:
  - { id: prompt, type: recorder }
