# Question: what happens to backups while their store is unreachable?
#
# The first one meets a store that comes back after half a minute: it is sent again and completed. The second one
# meets a store that is away for longer than anybody tries. It has failed, and that can be seen when the store is back.
apiVersion: waggle/v1alpha1
name: backup-while-the-store-is-away
question: What happens to backups while their store is unreachable?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  backup: { store: simulated, bandwidth: 1MiB }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 8m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
faults:
  - { after: { event: backup.started, nth: 1 }, fault: store.away, for: 30s }
  - { after: { event: backup.started, nth: 3, delay: 100ms }, fault: store.away, for: 4m }
steps:
  - { at: 20s, do: takeBackup, backup: 1 }    # 1
  - { at: 110s, do: backupStatus, backup: 1 } # 2
  - { at: 120s, do: takeBackup, backup: 2 }   # 3
  - { at: 200s, do: backupStatus, backup: 2 } # 4
  - { at: 470s, do: backupStatus, backup: 2 } # 5
  - { at: 470s, do: backupStatus, backup: 1 } # 6
expect:
  - { that: answer, step: 2, status: 200, json: { state: COMPLETED } }
  - { that: answer, step: 3, status: 202 }
  - { that: answer, step: 4, status: 504 }
  - { that: answer, step: 5, status: 200, json: { state: FAILED } }
  - { that: answer, step: 6, status: 200, json: { state: COMPLETED } }
tolerate:
  - { untested: failed-step, step: 3, reason: the store is away for longer than the retries last }
seeds: { demo: 2, ci: 20, nightly: 200 }
