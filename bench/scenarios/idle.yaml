# A cluster without clients: how much faster than real time?
apiVersion: waggle/v1alpha1
name: bench-idle
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
exporters:
  - { id: prompt, type: recorder }
duration: 12h
tolerate: [{ untested: idle-exporter, reason: the benchmark has no load }]
