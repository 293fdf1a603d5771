# What bench_harness.c drives.
apiVersion: waggle/v1alpha1
name: driven
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 1m }
exporters:
  - { id: recorder, type: recorder }
