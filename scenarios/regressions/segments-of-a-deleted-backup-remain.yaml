# A purge interrupts the deletion of backup 1, so the manifest is gone and the segments remain. After
# the purge, the new backup 1 has a snapshot, and so does not overwrite the first segments.
apiVersion: waggle/v1alpha1
name: segments-of-a-deleted-backup-remain
question: Can a backup be restored if its folder also has segments of a deleted backup with the same ID?
verify: brief
cluster: { preset: small, costs: fast,
  version: "8.8", brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB, backup: { store: simulated, latency: { base: 1s, jitter: 0s } } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 80s }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 5s, do: takeBackup, backup: 1 }
  - { at: 20s, do: deleteBackup, backup: 1 }
  - { at: 24500ms, do: purge }
  - { at: 50s, do: takeSnapshot }
  - { at: 55s, do: takeBackup, backup: 1 }
  - { at: 70s, do: restoreBackup }
expect:
  - { that: answer, step: 6, status: 200 }
seeds: { demo: 1, ci: 2, nightly: 10 }
