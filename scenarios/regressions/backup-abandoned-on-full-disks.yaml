# Question: must an abandoned backup end if full disks keep every leader from starting?
#
# A snapshot makes the follower's disk fill first, and the leader steps down during an upload. It is
# elected again but cannot commit, so it never starts the service that fails abandoned backups.
apiVersion: waggle/v1alpha1
name: backup-abandoned-on-full-disks
question: Must an abandoned backup end if full disks keep every leader from starting?
verify: brief
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 2
  partitions: 1
  replicationFactor: 2
  logSegmentSize: 64KiB
  disk: { size: 4MiB, freeSpace: { processing: 0B, replication: 0B } }
  backup: { store: simulated, latency: 1s, bandwidth: 4KiB }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 4/s, until: 20s, variables: 15000B, workers: { slow: 100%, slowBy: 3s } }]
steps:
  - { at: 2s, do: takeBackup, backup: 1 }
  - { at: 4s, do: takeSnapshot, target: { broker: 1 } }
tolerate:
  - { invariant: liveness, blame: configuration, reasonId: disks-full, max: 20, reason: the disks are too small }
  - { invariant: export-at-least-once, blame: configuration, reasonId: disks-full, max: 20, reason: the disks are too small }
  - { untested: failed-step, step: 1, reason: the backup is meant to be abandoned }
seeds: { demo: 1, ci: 2, nightly: 10 }
