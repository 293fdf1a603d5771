apiVersion: waggle/v1alpha1
name: restore-of-a-discarded-log
question: Is a backup rejected after a restore has discarded the log that it was taken from?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, replicationFactor: 1, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 3s, do: takeBackup, backup: 1 }
  - { at: 8s, do: takeBackup, backup: 2 }
  - { at: 12s, do: restoreBackup, backup: 1 }
  - { at: 25s, do: restoreBackup, backup: 2 }
expect:
  - { that: answer, step: 3, status: 200 }
  - { that: answer, step: 4, status: 500 }
seeds: { demo: 1, ci: 2, nightly: 20 }
