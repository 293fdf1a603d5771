apiVersion: waggle/v1alpha1
name: backup-queued-behind-a-deleted-one
question: Is a backup reported as stuck while it waits for the queued uploads of a deleted backup?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  replicationFactor: 1
  logSegmentSize: 384KiB
  backup: { store: simulated, bandwidth: 4KiB }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 20s, variables: 15000B }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 21s, do: takeBackup, backup: 1 }
  - { at: 23s, do: deleteBackup, backup: 1 }
  - { at: 25s, do: takeBackup, backup: 2 }
tolerate:
  - { untested: failed-step, step: 1, reason: the backup is deleted before it completes }
  - { untested: failed-step, step: 3, reason: the run ends while this backup waits for its turn }
  - { untested: skipped-check, reason: the slow uploads hold the log until the end }
seeds: { demo: 1, ci: 1, nightly: 10 }
