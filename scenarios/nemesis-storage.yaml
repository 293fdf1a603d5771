# Question: do all invariants hold under constant log compaction and frequent power losses?
#
# Segments of 64 KiB and chunks of 4 KiB make roll-overs, compactions and installed snapshots common;
# exporters have filters and buffer, so positions move by skips as well as by acknowledgements.
apiVersion: waggle/v1alpha1
name: nemesis-storage
question: Do all invariants hold under constant log compaction and frequent power losses?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 4KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 15/s, until: 4m, failures: 2% }
exporters:
  - { id: jobs, type: recorder, args: { bulk: { size: 50, delay: 3 }, filter: { valueTypes: [JOB] } }, sink: { latency: 5ms } }
  - { id: incidents, type: recorder, args: { bulk: { size: 10, delay: 20 }, filter: { recordTypes: [EVENT], valueTypes: [INCIDENT] } } }
  - { id: all, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
nemesis:
  from: 10s
  until: 4m
  every: { mean: 10s }
  strength: wide
  weights:
    broker.kill: 2
    broker.powerLoss: 4
    broker.powerLossAtWork: 2
    cluster.powerLoss: 2
    network.partition: 4
    network.loss: 2
    network.duplicate: 1
    network.reorder: 1
    disk.tornWrites: 2
    exporter.error: 2
    sink.down: 1
seeds: { demo: 4, ci: 100, nightly: 10000 }
