# Question: what happens to a backup that is deleted during its upload?
#
# It is failed first, so that whoever saves it stops; then it is gone, and stays so.
apiVersion: waggle/v1alpha1
name: backup-deleted-while-it-is-sent
question: What happens to a backup that is deleted during its upload?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 256KiB
  backup: { store: simulated, bandwidth: 32KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 2m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
steps:
  - { at: 30s, do: takeBackup, backup: 1 }    # 1
  - { at: 32s, do: deleteBackup, backup: 1 }  # 2
  - { at: 110s, do: backupStatus, backup: 1 } # 3
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 204 }
  - { that: answer, step: 3, status: 404 }
  - { that: reached, event: backup.completed, max: 0 }
tolerate:
  - { untested: failed-step, step: 1, reason: the backup is deleted before it completes }
seeds: { demo: 2, ci: 20, nightly: 200 }
