# Question: do elections stay safe when messages take nearly as long as election timeouts?
#
# With a slow network candidates meet in the same term, votes cross, and a deposed leader goes on for
# seconds before it hears of it.
apiVersion: waggle/v1alpha1
name: nemesis-elections
question: Do elections stay safe when messages take nearly as long as election timeouts?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 5, partitions: 1, replicationFactor: 5, network: { latency: { base: 50ms, jitter: 300ms } } }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 5m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
nemesis:
  from: 5s
  until: 5m
  every: { mean: 6s }
  strength: wide
  weights:
    broker.kill: 4
    broker.powerLoss: 1
    cluster.powerLoss: 1
    network.partition: 6
    network.loss: 2
    network.reorder: 3
    network.duplicate: 2
    network.latency: 2
seeds: { demo: 4, ci: 100, nightly: 10000 }
