# The isolated leader completes the backup. Its successor processes the checkpoint again, and looks
# for the backup in the store. Meanwhile one deletion removes the manifest, so the next finds none.
# That needs an unlucky order of responses, for which each partition is another attempt.
apiVersion: waggle/v1alpha1
name: backup-deleted-twice-after-a-leader-change
question: Is a backup gone when a new leader confirms the second of two overlapping deletions?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  partitions: 30, logSegmentSize: 64KiB, disk: { size: 256MiB }, network: { latency: { base: 200ms, jitter: 0s } }, backup: { store: simulated, latency: { base: 100ms, jitter: 1s } } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 20s }]
exporters: [{ id: records, type: recorder }]
faults: [{ at: 6.7s, fault: network.partition, target: { broker: 0 }, for: 20s }]
steps:
  - { at: 6s, do: takeBackup, backup: 1 }
  - { at: 12s, do: deleteBackup, backup: 1 }
  - { at: 12.5s, do: deleteBackup, backup: 1 }
  - { at: 13s, do: deleteBackup, backup: 1 }
  - { at: 13.5s, do: deleteBackup, backup: 1 }
  - { at: 14s, do: deleteBackup, backup: 1 }
  - { at: 14.5s, do: deleteBackup, backup: 1 }
  - { at: 15s, do: deleteBackup, backup: 1 }
  - { at: 15.5s, do: deleteBackup, backup: 1 }
  - { at: 16s, do: deleteBackup, backup: 1 }
  - { at: 16.5s, do: deleteBackup, backup: 1 }
  - { at: 17s, do: deleteBackup, backup: 1 }
tolerate:
  - { untested: failed-step, step: 1, reason: the backup is deleted before it completes }
seeds: { demo: 1, ci: 10, nightly: 50 }
