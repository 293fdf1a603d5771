# Question: does a restore that is killed on two machines complete when it is rerun there?
#
# One machine loses its restore while it looks for the backup, another one loses power while it fetches files. Each
# runs it again, on a disk that holds half of it. No broker starts before all are done.
apiVersion: waggle/v1alpha1
name: restore-killed-half-way
question: Does a restore that is killed on two machines complete when it is rerun there?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 200s }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
faults:
  - { after: { event: backup.restoring, nth: 4 }, fault: broker.kill, for: 5s }
  - { after: { event: backup.restoring, nth: 20 }, fault: broker.powerLoss, for: 5s }
steps:
  - { at: 90s, do: takeBackup, backup: 1 }      # 1
  - { at: 130s, do: restoreBackup, backup: 1 }  # 2
expect:
  - { that: reached, event: backup.restored, min: 1 }
  - { that: answer, step: 2, status: 200 }
seeds: { demo: 2, ci: 20, nightly: 200 }
