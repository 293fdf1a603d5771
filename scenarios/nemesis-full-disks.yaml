# Question: do all invariants hold when a stalled exporter fills the disks, under many random faults?
#
# Exporting is soft-paused before anybody has acknowledged anything. Then one exporter stops for two
# minutes, so that nothing is compacted: small disks pass both watermarks, while faults of any strength come.
# One run in a hundred ends in a trap that only larger disks open: both followers are full and have forgotten the
# exporters' positions, which a new leader tells them only after they have stored its first entry.
apiVersion: waggle/v1alpha1
name: nemesis-full-disks
question: Do all invariants hold when a stalled exporter fills the disks, under many random faults?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  logSegmentSize: 64KiB
  skipRecords: [5, 40, 41, 300]
  flowControl: { request: { fixed: { limit: 200 } }, append: { enabled: false } }
  disk: { size: 8MiB, freeSpace: { processing: 2MiB, replication: 1MiB }, sync: 2ms, writePerKiB: 2us }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 4m, failures: 2%, variables: 8KiB }
exporters:
  - { id: stops, type: faulty, args: { mode: never-acks, mendAfter: 120s } }
  - { id: bulky, type: recorder, args: { bulk: { size: 500, delay: 20 } }, sink: { latency: 5ms } }
steps:
  - { at: 0s, do: softPauseExporting }
  - { at: 15s, do: resumeExporting }
nemesis:
  from: 5s
  until: 4m
  every: { mean: 10s }
  strength: wide
  weights:
    broker.kill: 3
    broker.stop: 1
    broker.powerLoss: 2
    network.partition: 2
    network.loss: 1
    disk.slow: 3
    disk.full: 3
    exporting.softPause: 1
    sink.slow: 1
tolerate:
  - { invariant: liveness, blame: configuration, max: 1, reason: "most disks are full, so no new leader can begin" }
  - { invariant: export-at-least-once, blame: configuration, max: 2, reason: "without a leader nothing is exported" }
seeds: { demo: 2, ci: 50, nightly: 5000 }
