# Question: can the ID of a deleted backup be used again?
#
# It cannot: IDs only grow, or a restored log could hold two checkpoints of one name. Whoever asks is told, and the
# store stays as it is.
apiVersion: waggle/v1alpha1
name: deleted-backup-is-asked-for-again
question: Can the ID of a deleted backup be used again?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  backup: { store: simulated }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 2m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
steps:
  - { at: 20s, do: takeBackup, backup: 5 }    # 1
  - { at: 40s, do: deleteBackup, backup: 5 }  # 2
  - { at: 50s, do: takeBackup, backup: 5 }    # 3
  - { at: 60s, do: backupStatus, backup: 5 }  # 4
  - { at: 70s, do: deleteBackup, backup: 5 }  # 5, again
  - { at: 80s, do: takeBackup, backup: 6 }    # 6
  - { at: 100s, do: listBackups }             # 7
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 204 }
  - { that: answer, step: 3, status: 409 }
  - { that: answer, step: 4, status: 404 }
  - { that: answer, step: 5, status: 204 }
  - { that: answer, step: 6, status: 202 }
  - { that: answer, step: 7, status: 200, json: { 0: { backupId: 6, state: COMPLETED } } }
  - { that: reached, event: checkpoint.created, min: 4, max: 4 }
seeds: { demo: 2, ci: 20, nightly: 200 }
