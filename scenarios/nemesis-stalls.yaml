# Question: do all invariants hold when one thread of a broker stalls while the others continue?
#
# Leadership changes, snapshots arrive and the log is compacted, and the stalled thread learns of it only afterwards.
apiVersion: waggle/v1alpha1
name: nemesis-stalls
question: Do all invariants hold when one thread of a broker stalls while the others continue?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 128KiB, snapshotPeriod: 1m, distributionInterval: 5s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 3m, failures: 3% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 5s
  until: 3m
  every: { mean: 5s }
  strength: wide
  after: [role.leader]
  weights:
    broker.threadStall: 12
    broker.kill: 1
    broker.stop: 1
    cluster.rebalance: 3
    network.partition: 3
    exporting.pause: 1
    exporting.softPause: 1
    processing.pause: 1
    exporter.disable: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
