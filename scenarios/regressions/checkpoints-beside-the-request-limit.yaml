# Question: does the request limit hold while backups are taken?
#
# The command for a checkpoint takes no place in the limit, so it must not release one.
apiVersion: waggle/v1alpha1
name: checkpoints-beside-the-request-limit
question: Does the request limit hold while backups are taken?
cluster:
  preset: small
  costs: fast
  version: generic
  partitions: 1
  disk: { sync: 50ms }
  flowControl: { request: { algorithm: fixed, fixed: { limit: 2 } } }
  backup: { store: simulated }
anyMoment: off
workload:
  - { process: one-task, rate: 50/s, until: 15s }
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 4s, do: takeBackup, backup: 1 }
  - { at: 7s, do: takeBackup, backup: 2 }
  - { at: 10s, do: takeBackup, backup: 3 }
expect:
  - { that: reached, event: checkpoint.creating }
seeds: { demo: 2, ci: 10, nightly: 200 }
