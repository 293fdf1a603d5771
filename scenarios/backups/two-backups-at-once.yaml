# Question: do two concurrent backups interfere with each other?
#
# The second one is asked for while the first is being sent. Each has a checkpoint, a snapshot and files of its own, and
# what one of them lets go must stay for the other.
apiVersion: waggle/v1alpha1
name: two-backups-at-once
question: Do two concurrent backups interfere with each other?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 256KiB
  backup: { store: simulated, bandwidth: 128KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 6/s, until: 4m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
steps:
  - { at: 90s, do: takeBackup, backup: 1 }    # 1
  - { at: 92s, do: takeBackup, backup: 2 }    # 2
  - { at: 93s, do: listBackups }              # 3
  - { at: 230s, do: listBackups }             # 4
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 202 }
  - { that: answer, step: 3, status: 200, json: { 0: { backupId: 1, state: IN_PROGRESS } } }
  - { that: answer, step: 4, status: 200, json: { 0: { backupId: 1, state: COMPLETED } } }
  - { that: answer, step: 4, status: 200, json: { 1: { backupId: 2, state: COMPLETED } } }
  - { that: reached, event: backup.completed, min: 4 }
seeds: { demo: 2, ci: 20, nightly: 200 }
