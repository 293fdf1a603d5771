# Question: what happens to a backup whose checkpoint waits in a long queue while a snapshot is taken?
#
# Processing was paused for ten seconds, and the command that makes the checkpoint stands behind all that came in. The
# snapshot is of the time before it, but the results of what it has processed were written behind it. Restored with that
# snapshot, the partition would process again what it has the results of. So the backup fails, and the next one is whole.
apiVersion: waggle/v1alpha1
name: backup-behind-a-backlog
question: What happens to a backup whose checkpoint waits in a long queue while a snapshot is taken?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  flowControl: { request: { enabled: false } }
  backup: { store: simulated }
anyMoment: off
workload:
  - { process: one-task, rate: 60/s, until: 20s }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
steps:
  - { at: 4s, do: softPauseExporting }          # 1
  - { at: 5s, do: pauseProcessing }             # 2
  - { at: 15s, do: takeBackup, backup: 1 }      # 3
  - { at: 16s, do: resumeProcessing }           # 4
  - { at: 16010ms, do: takeSnapshot }           # 5
  - { at: 25s, do: takeBackup, backup: 2 }      # 6
  - { at: 35s, do: resumeExporting }            # 7
  - { at: 36s, do: backupStatus, backup: 1 }    # 8
  - { at: 36s, do: backupStatus, backup: 2 }    # 9
expect:
  - { that: answer, step: 8, status: 200, body: 'no snapshot lies before the checkpoint' }
  - { that: answer, step: 9, status: 200, json: { state: COMPLETED } }
tolerate:
  - { untested: failed-step, step: 3, reason: step 8 shows why this backup must fail }
seeds: { demo: 2, ci: 20, nightly: 200 }
