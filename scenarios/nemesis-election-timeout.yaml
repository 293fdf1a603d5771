# The time limits of the checkers must follow the configured timeout.
apiVersion: waggle/v1alpha1
name: nemesis-election-timeout
question: Do elections stay safe with a long election timeout?
cluster: { preset: small, costs: fast, version: generic, partitions: 2, electionTimeout: 10s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 3m }
exporters:
  - { id: recorder, type: recorder }
nemesis:
  from: 5s
  until: 3m
  every: { mean: 15s }
  weights:
    broker.kill: 4
    broker.pause: 2
    broker.wipe: 1
    cluster.powerLoss: 1
    network.partition: 4
    network.loss: 2
seeds: { demo: 2, ci: 20, nightly: 2000 }
