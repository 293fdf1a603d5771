# Question: is anything lost when disks repeatedly fail, fill up and corrupt data under load?
#
# Found with it: a log reset whose directory sync failed left a segment without a name in the middle of the
# log; a blank raft.meta beside a log was taken for a first start. Small segments and chunks, so that resets,
# installs and deletions of segments meet the errors.
apiVersion: waggle/v1alpha1
name: disk-errors-and-rot
question: Is anything lost when disks repeatedly fail, fill up and corrupt data under load?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 4KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 15/s, until: 4m, failures: 2% }
exporters:
  - { id: all, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
nemesis:
  from: 10s
  until: 4m
  every: { mean: 10s }
  weights:
    broker.kill: 2
    broker.powerLoss: 2
    disk.writeError: 3
    disk.syncError: 3
    disk.readError: 3
    disk.full: 1
    disk.bitRot: 3
    disk.misdirectedWrite: 2
    broker.wipe: 1
expect:
  - { that: reached, event: snapshot.taken, min: 3 }
seeds: { demo: 2, ci: 40, nightly: 5000 }
