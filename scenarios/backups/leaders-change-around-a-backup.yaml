# Question: does a backup under load survive a leader crash before, during or after the checkpoint?
#
# The first backup meets a partition without a leader, so that its checkpoint waits for the election. In the second
# one the leader dies in the job that makes the checkpoint. In the third it dies with the upload under way: nobody can
# finish that, and the new leader has to say so.
apiVersion: waggle/v1alpha1
name: leaders-change-around-a-backup
question: Does a backup under load survive a leader crash before, during or after the checkpoint?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 3
  replicationFactor: 3
  backup: { store: simulated, bandwidth: 1MiB }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
workload:
  - { process: order, rate: 6/s, until: 150s, messages: { ttl: 40s, early: 30% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
faults:
  - { at: 29s, fault: broker.kill, target: { leaderOf: 2 }, for: 15s }
  - { after: { event: checkpoint.creating, nth: 4 }, fault: broker.kill, for: 15s }
  - { after: { event: backup.started, nth: 7, delay: 500ms }, fault: broker.kill, for: 15s }
steps:
  - { at: 30s, do: takeBackup, backup: 1 }     # 1
  - { at: 65s, do: takeBackup, backup: 2 }     # 2
  - { at: 100s, do: takeBackup, backup: 3 }    # 3
  - { at: 145s, do: backupStatus, backup: 1 }  # 4
  - { at: 145s, do: backupStatus, backup: 2 }  # 5
  - { at: 145s, do: backupStatus, backup: 3 }  # 6
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 4, status: 200, json: { backupId: 1, state: COMPLETED } }
  - { that: answer, step: 5, status: 200, json: { backupId: 2, state: COMPLETED } }
  - { that: answer, step: 6, status: 200, json: { backupId: 3, state: FAILED } }
tolerate:
  - { untested: failed-step, step: 3, reason: its leader is killed during the upload }
seeds: { demo: 2, ci: 20, nightly: 200 }
