# The store has completed the backup, but the leader still waits for that response. One deletion
# removes the manifest, so the next finds none, and must remove the files too before it confirms.
# That needs an unlucky order of responses, for which each partition is another attempt.
apiVersion: waggle/v1alpha1
name: backup-deleted-twice-as-it-completes
question: Is a backup gone when the second of two overlapping deletions is confirmed?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 32, replicationFactor: 1, logSegmentSize: 64KiB, disk: { size: 256MiB }, backup: { store: simulated, latency: { base: 100ms, jitter: 1s } } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 20s }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 1s, do: takeBackup, backup: 1 }
  - { at: 7s, do: deleteBackup, backup: 1 }
  - { at: 7.5s, do: deleteBackup, backup: 1 }
  - { at: 8s, do: deleteBackup, backup: 1 }
  - { at: 8.5s, do: deleteBackup, backup: 1 }
  - { at: 9s, do: deleteBackup, backup: 1 }
  - { at: 9.5s, do: deleteBackup, backup: 1 }
tolerate:
  - { untested: failed-step, step: 1, reason: the backup is deleted before it completes }
seeds: { demo: 1, ci: 5, nightly: 50 }
