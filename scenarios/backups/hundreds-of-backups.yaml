# Question: can hundreds of backups be listed, and the newest one restored?
apiVersion: waggle/v1alpha1
name: hundreds-of-backups
question: Can hundreds of backups be listed, and the newest one restored?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, logSegmentSize: 64KiB, backup: { store: simulated, every: 1s } }
anyMoment: off
workload: [{ process: one-task, rate: 4/m, until: 310s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 300s, do: listBackups }
  - { at: 305s, do: restoreBackup }
expect:
  - { that: answer, step: 1, status: 200, json: { 269: { backupId: 270, state: COMPLETED } } }
  - { that: answer, step: 2, status: 200, body: Successfully restored }
seeds: { demo: 1, ci: 5, nightly: 50 }
