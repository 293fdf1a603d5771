# Question: do all invariants hold while exporters are disabled, enabled, removed and added back across failovers?
apiVersion: waggle/v1alpha1
name: nemesis-exporters
question: Do all invariants hold while exporters are disabled, enabled, removed and added back across failovers?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 128KiB, snapshotPeriod: 1m, distributionInterval: 5s }
anyMoment: off
workload:
  - { process: one-task, rate: 100/m, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
  - { id: third, type: recorder }
nemesis:
  from: 5s
  until: 4m
  every: { mean: 6s }
  weights:
    exporter.disable: 6
    exporter.unconfigure: 2
    exporter.error: 2
    exporting.pause: 1
    exporting.softPause: 2
    broker.kill: 4
    broker.stop: 2
    broker.powerLoss: 2
    broker.wipe: 1
    network.partition: 2
    network.loss: 2
    network.clog: 1
    cluster.rebalance: 2
seeds: { demo: 2, ci: 100, nightly: 5000 }
