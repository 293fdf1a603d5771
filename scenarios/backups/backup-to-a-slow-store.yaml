# Question: does a backup to a slow store complete without blocking processing?
#
# Each broker sends 64 KiB in a second, and every call takes three seconds more. Processing and exporting do not wait
# for any of it: all clients are served in time, which a judge of every run looks after.
apiVersion: waggle/v1alpha1
name: backup-to-a-slow-store
question: Does a backup to a slow store complete without blocking processing?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 256KiB
  backup: { store: simulated, latency: 3s, bandwidth: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 3m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
steps:
  - { at: 20s, do: takeBackup, backup: 1 }    # 1
  - { at: 45s, do: backupStatus, backup: 1 }  # 2
  - { at: 175s, do: backupStatus, backup: 1 } # 3
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 200, json: { state: IN_PROGRESS } }
  - { that: answer, step: 3, status: 200, json: { state: COMPLETED } }
seeds: { demo: 2, ci: 20, nightly: 200 }
