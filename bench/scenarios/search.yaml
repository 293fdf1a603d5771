# full.yaml with `elasticsearch` and the simulated search engine in the place of one recorder.
apiVersion: waggle/v1alpha1
name: bench-search
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, disk: { size: 4GiB } }
anyMoment: off
workload:
  - { process: one-task, rate: 150/s, until: 60s }
exporters:
  - { id: bulky, type: elasticsearch, args: { bulk: { size: 100, delay: 1 } } }
  - { id: prompt, type: recorder }
