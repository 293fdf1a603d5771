# Question: do all invariants hold when disks fail and corrupt data, processes freeze and clocks are wrong?
#
# Every kind of fault there is, at random and within the fault budget: of every partition a majority stays
# up, with intact disks that hold all that is committed. Small segments, short snapshot periods and small
# chunks, so that a broker that was away or was wiped gets a snapshot over bad links.
apiVersion: waggle/v1alpha1
name: nemesis-widened
question: Do all invariants hold when disks fail and corrupt data, processes freeze and clocks are wrong?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, logSegmentSize: 256KiB, clockSkew: 500ms, snapshotPeriod: 1m, snapshotChunkSize: 16KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 4m, failures: 2% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
nemesis:
  from: 10s
  until: 4m
  every: { mean: 10s }
  weights:
    broker.kill: 2
    broker.stop: 1
    broker.powerLoss: 2
    broker.pause: 2
    broker.slow: 1
    broker.wipe: 2
    cluster.powerLoss: 1
    cluster.rebalance: 1
    network.partition: 2
    network.loss: 1
    network.duplicate: 1
    network.reorder: 1
    network.latency: 1
    network.clog: 2
    network.flap: 2
    disk.tornWrites: 1
    disk.slow: 1
    disk.full: 2
    disk.writeError: 2
    disk.syncError: 2
    disk.readError: 2
    disk.bitRot: 2
    disk.misdirectedWrite: 2
    clock.jump: 1
    clock.drift: 1
    exporter.error: 1
    sink.down: 1
    sink.slow: 1
    exporting.pause: 1
    exporting.softPause: 1
    processing.pause: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
