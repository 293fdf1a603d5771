# Question: can the ID of a deleted backup be reused? Only after restoring to a point before that backup.
#
# Checkpoint 8 is made and its backup deleted; it stays used. The restore goes back to checkpoint 7, after which nobody
# has used 8.
apiVersion: waggle/v1alpha1
name: backup-id-used-again-after-a-restore
question: Can the ID of a deleted backup be reused? Only after restoring to a point before that backup.
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 260s }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
steps:
  - { at: 80s, do: takeBackup, backup: 7 }      # 1
  - { at: 100s, do: takeBackup, backup: 8 }     # 2
  - { at: 120s, do: deleteBackup, backup: 8 }   # 3
  - { at: 125s, do: takeBackup, backup: 8 }     # 4, it was used
  - { at: 130s, do: takeBackup, backup: 7 }     # 5, so was that, and before
  - { at: 140s, do: restoreBackup, backup: 8 }  # 6, it is gone: the old disks come back
  - { at: 160s, do: restoreBackup, backup: 7 }  # 7
  - { at: 180s, do: takeBackup, backup: 7 }     # 8, the checkpoint is part of its backup
  - { at: 230s, do: takeBackup, backup: 8 }     # 9
  - { at: 250s, do: backupStatus, backup: 8 }   # 10
expect:
  - { that: answer, step: 2, status: 202 }
  - { that: answer, step: 3, status: 204 }
  - { that: answer, step: 4, status: 409 }
  - { that: answer, step: 5, status: 409 }
  - { that: answer, step: 6, status: 500, body: there is no backup 8 }
  - { that: answer, step: 7, status: 200 }
  - { that: answer, step: 8, status: 409 }
  - { that: answer, step: 9, status: 202 }
  - { that: answer, step: 10, status: 200, json: { state: COMPLETED } }
seeds: { demo: 2, ci: 20, nightly: 200 }
