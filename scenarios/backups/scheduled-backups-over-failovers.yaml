# Question: do scheduled backups continue across failovers, and does retention always keep a restorable one?
#
# A backup is due every half minute and kept for one and a half. Leaders die again and again, so that some are late and
# some fail. In the end all disks are lost, and the newest complete one is restored.
apiVersion: waggle/v1alpha1
name: scheduled-backups-over-failovers
question: Do scheduled backups continue across failovers, and does retention always keep a restorable one?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  snapshotPeriod: 1m
  backup: { store: simulated, every: 30s, keep: 90s }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 6m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
faults:
  - { at: 59s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { at: 120s, fault: broker.kill, target: { leaderOf: 2 }, for: 20s }
  - { at: 179s, fault: cluster.powerLoss, for: 20s }
steps:
  - { at: 290s, do: listBackups }   # 1
  - { at: 320s, do: restoreBackup } # 2, the newest one
  - { at: 355s, do: listBackups }   # 3
expect:
  - { that: reached, event: backup.completed, min: 24, because: each of two partitions stores twelve }
  - { that: answer, step: 2, status: 200, body: Successfully restored }
seeds: { demo: 2, ci: 20, nightly: 200 }
