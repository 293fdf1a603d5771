# Question: is a backup complete if a leader dies while it creates the checkpoint?
#
# Three partitions send each other messages all the time. The first broker that makes a checkpoint dies in the
# middle of that job, so that nobody learns of it; its successors find the
# command in the log and make the checkpoint anew.
apiVersion: waggle/v1alpha1
name: backup-over-a-failover
question: Is a backup complete if a leader dies while it creates the checkpoint?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, backup: { store: simulated } }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
workload:
  - { process: order, rate: 4/s, until: 200s, messages: { ttl: 40s, early: 30% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
faults:
  - { after: { event: checkpoint.creating, nth: 1 }, fault: broker.kill, for: 20s }
steps:
  - { at: 90s, do: takeBackup, backup: 7 }     # 1
  - { at: 130s, do: backupStatus, backup: 7 }  # 2
  - { at: 140s, do: takeBackup, backup: 7 }    # 3, its ID is spent
  - { at: 150s, do: takeBackup, backup: 8 }    # 4
  - { at: 160s, do: listBackups }              # 5
  - { at: 170s, do: deleteBackup, backup: 7 }  # 6
  - { at: 180s, do: backupStatus, backup: 7 }  # 7
  - { at: 190s, do: backupStatus, backup: 8 }  # 8
expect:
  - { that: reached, event: checkpoint.creating, min: 7, because: one checkpoint is made twice }
  - { that: reached, event: backup.completed, min: 6 }
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 200, json: { backupId: 7, state: COMPLETED } }
  - { that: answer, step: 3, status: 409 }
  - { that: answer, step: 4, status: 202 }
  - { that: answer, step: 5, status: 200, json: { 1: { backupId: 8, state: COMPLETED } } }
  - { that: answer, step: 6, status: 204 }
  - { that: answer, step: 7, status: 404 }
  - { that: answer, step: 8, status: 200, json: { state: COMPLETED } }
seeds: { demo: 2, ci: 20, nightly: 200 }
