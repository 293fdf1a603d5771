# Ten commands a second with chaos on: how much faster than real time?
apiVersion: waggle/v1alpha1
name: bench-chaos
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 200/m, until: 30m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
nemesis:
  from: 10s
  until: 30m
  every: { mean: 20s }
  weights: { broker.kill: 3, network.partition: 3, broker.powerLoss: 1, network.loss: 2, exporter.error: 3 }
