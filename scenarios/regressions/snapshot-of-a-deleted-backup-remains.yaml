# A purge interrupts the deletion of backup 1, so the manifest is gone and the snapshot remains. After
# the purge, the new backup 1 has no snapshot. The old one has an exporter position beyond the dump.
apiVersion: waggle/v1alpha1
name: snapshot-of-a-deleted-backup-remains
question: Does a dump fit a backup whose folder also has the snapshot of a deleted backup with the same ID?
verify: brief
cluster: { preset: small, costs: fast,
  version: "8.8", brokers: 1, replicationFactor: 1, backup: { store: simulated, latency: { base: 1s, jitter: 0s } } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 70s }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 15s, do: takeSnapshot }
  - { at: 17s, do: takeBackup, backup: 1 }
  - { at: 30s, do: deleteBackup, backup: 1 }
  - { at: 34500ms, do: purge }
  - { at: 45s, do: dumpSinks }
  - { at: 47s, do: takeBackup, backup: 1 }
  - { at: 60s, do: restoreBackup, sinks: dump }
expect:
  - { that: answer, step: 7, status: 200 }
seeds: { demo: 1, ci: 2, nightly: 10 }
