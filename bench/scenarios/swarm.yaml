# The standard swarm run: 3 brokers, 3 partitions, 5 virtual minutes, about 10 thousand records, nemesis on.
apiVersion: waggle/v1alpha1
name: bench-swarm
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, distributionInterval: 5s }
anyMoment: off
workload:
  - { process: one-task, rate: 20/m, until: 110s, failures: 2% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
  - { id: prompt, type: recorder }
nemesis:
  from: 5s
  until: 110s
  every: { mean: 10s }
  weights: { broker.kill: 3, network.partition: 3, broker.powerLoss: 2, network.loss: 2, exporter.error: 3 }
