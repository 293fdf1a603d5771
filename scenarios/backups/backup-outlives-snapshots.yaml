# Question: is a backup complete if its upload takes longer than the snapshot period?
#
# Each new snapshot replaces the last one and cuts the log. What the backup is made of has to stay until it is sent.
apiVersion: waggle/v1alpha1
name: backup-outlives-snapshots
question: Is a backup complete if its upload takes longer than the snapshot period?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 128KiB
  snapshotPeriod: 1m
  backup: { store: simulated, bandwidth: 8KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 6m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
steps:
  - { at: 90s, do: takeBackup, backup: 1 }    # 1
  - { at: 215s, do: backupStatus, backup: 1 } # 2
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 200, json: { state: IN_PROGRESS }, because: two snapshots are taken meanwhile }
  - { that: reached, event: log.compacted, min: 4 }
  - { that: reached, event: backup.completed, min: 2 }
seeds: { demo: 2, ci: 20, nightly: 200 }
