# Question: what happens to several backups that a dead leader left unfinished?
#
# The store is so slow that two backups are under way when the leader dies. Its successor fails them both;
# with the quirk only the latest, and the other is in progress for ever.
apiVersion: waggle/v1alpha1
name: only-latest-backup-fails
question: What happens to several backups that a dead leader left unfinished?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  quirks: [only-latest-backup-fails]
  backup: { store: simulated, bandwidth: 50KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 90s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 72s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
steps:
  - { at: 70s, do: takeBackup, backup: 1 }      # 1
  - { at: 71s, do: takeBackup, backup: 2 }      # 2
  - { at: 100s, do: backupStatus, backup: 1 }   # 3
  - { at: 100s, do: backupStatus, backup: 2 }   # 4
expect:
  - { that: violation, invariant: backup-end, because: "nobody ever ends the older backup" }
  - { that: violation, invariant: liveness, because: "the run waits for it to end" }
  - { that: answer, step: 3, status: 200, json: { state: IN_PROGRESS } }
  - { that: answer, step: 4, status: 200, json: { state: FAILED } }
tolerate:
  - { untested: failed-step, step: 1, reason: its leader is killed during the upload }
  - { untested: failed-step, step: 2, reason: its leader is killed during the upload }
seeds: { demo: 1, ci: 10, nightly: 50 }
