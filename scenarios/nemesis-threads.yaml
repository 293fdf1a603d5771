# Question: do all invariants hold when messages between a broker's threads are delayed?
#
# A director that is told of a pause, a snapshot or the end of its leadership after the fact; a log writer whose
# notes come in bursts: races of one process, while leaders and exporters change all the time.
apiVersion: waggle/v1alpha1
name: nemesis-threads
question: Do all invariants hold when messages between a broker's threads are delayed?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 128KiB, snapshotPeriod: 1m, distributionInterval: 5s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 3m, failures: 3% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
nemesis:
  from: 5s
  until: 3m
  every: { mean: 4s }
  strength: wide
  weights:
    broker.lateNotes: 12
    broker.kill: 2
    broker.stop: 2
    broker.powerLoss: 1
    cluster.rebalance: 4
    network.partition: 2
    network.loss: 1
    exporting.pause: 2
    exporting.softPause: 2
    processing.pause: 1
    exporter.disable: 2
    exporter.error: 1
    disk.slow: 1
seeds: { demo: 2, ci: 100, nightly: 5000 }
