# A leader dies between two distributions of positions: the next one exports again what was not told.
apiVersion: waggle/v1alpha1
name: golden-failover
cluster: { preset: small, version: generic, brokers: 3, partitions: 1, replicationFactor: 3, costs: none }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 20s }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 8s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
