apiVersion: waggle/v1alpha1
name: backup-taken-across-a-restore
question: Is a backup rejected if one partition took it before a restore and another one after it?
# Partition 2 is down when backup 2 is requested, so the gateway asks it again after the restore.
cluster: { preset: small, costs: fast, version: generic,
  brokers: 2, partitions: 2, replicationFactor: 1, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s }]
exporters: [{ id: records, type: recorder }]
faults:
  - { at: 7s, for: 3s, fault: broker.kill, target: { broker: 1 } }
steps:
  - { at: 3s, do: takeBackup, backup: 1 }
  - { at: 8s, do: takeBackup, backup: 2 }
  - { at: 9s, do: restoreBackup, backup: 1 }
  - { at: 22s, do: backupStatus, backup: 2 }
  - { at: 25s, do: restoreBackup, backup: 2 }
expect:
  - { that: answer, step: 3, status: 200 }
  - { that: answer, step: 4, status: 200, json: { backupId: 2, state: COMPLETED } }
  - { that: answer, step: 5, status: 500, body: an earlier restore discarded }
seeds: { demo: 1, ci: 2, nightly: 20 }
