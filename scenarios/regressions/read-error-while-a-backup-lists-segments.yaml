apiVersion: waggle/v1alpha1
name: read-error-while-a-backup-lists-segments
question: Is a completed backup free of gaps although a segment was unreadable when it was listed?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 10s }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 15s, do: takeSnapshot }
  - { at: 21s, do: takeBackup, backup: 1 }
  - { at: 22s, do: takeBackup, backup: 2 }
  - { at: 23s, do: takeBackup, backup: 3 }
faults:
  - { at: 20s, for: 5s, fault: disk.readError, target: { broker: 0 }, probability: 20%, idleCluster: true }
tolerate:
  - { untested: failed-step, reason: a backup that cannot read a segment must fail }
seeds: { demo: 1, ci: 20, nightly: 100 }
