# Question: does a backup survive a compaction that an earlier backup had delayed?
#
# Backup 1 holds the whole log while a snapshot is taken. Backup 2 starts from that snapshot. Once backup 1 is
# complete, the next snapshot compacts the segments before the one that backup 2 has reserved.
apiVersion: waggle/v1alpha1
name: compaction-during-a-queued-backup
question: Does a backup survive a compaction that an earlier backup had delayed?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  partitions: 1
  replicationFactor: 1
  logSegmentSize: 128KiB
  backup: { store: simulated, bandwidth: 128KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 25s }
  - { process: one-task, rate: 1/s, until: 80s }
exporters:
  - { id: recorder, type: recorder }
steps:
  - { at: 15s, do: takeBackup, backup: 1 }
  - { at: 25s, do: takeSnapshot }
  - { at: 26s, do: takeBackup, backup: 2 }
  - { at: 70s, do: takeSnapshot }
  - { at: 80s, do: takeSnapshot }
  - { at: 150s, do: backupStatus, backup: 2 }
expect:
  - { that: answer, step: 6, status: 200, json: { backupId: 2, state: COMPLETED } }
seeds: { demo: 1, ci: 3, nightly: 20 }
