apiVersion: waggle/v1alpha1
name: nemesis-point-in-time
question: Does a restore to a point in time work with backups that changing leaders took?
cluster:
  preset: small
  costs: fast
  version: "8.9"
  brokers: 3
  partitions: 2
  logSegmentSize: 128KiB
  backup: { store: simulated, continuous: true, every: 10s }
anyMoment: off
workload: [{ process: one-task, rate: 4/s, until: 150s }]
exporters: [{ id: rdbms, type: rdbms }]
nemesis: { from: 25s, until: 60s, every: { mean: 10s }, weights: { broker.kill: 2, network.partition: 1, service.reset: 1 } }
steps:
  - { at: 24s, do: dumpSinks }
  - { at: 125s, do: restoreBackup, sinks: dump, from: 15s, to: 100s }
expect: [{ that: reached, event: backup.restored }]
verify: brief
