# The full engine under load: 3 brokers, 3 partitions, two exporters, no faults.
apiVersion: waggle/v1alpha1
name: bench-full
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, disk: { size: 4GiB } }
anyMoment: off
workload:
  - { process: one-task, rate: 150/s, until: 60s }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
  - { id: prompt, type: recorder }
