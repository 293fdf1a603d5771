# Question: how large does the log get when backups are continuous and their store is away?
#
# From version 8.9, compaction can wait for backups. The log grows until a backup completes again.
apiVersion: waggle/v1alpha1
name: continuous-backups-hold-the-log
question: How large does the log get when backups are continuous and their store is away?
cluster:
  preset: small
  costs: fast
  version: "8.9"
  logSegmentSize: 256KiB
  backup: { store: simulated, continuous: true, every: 20s, keep: 2m }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 7m }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 50s, fault: store.away, for: 200s }
expect:
  - { that: logBytes, per: replica, at: peak, min: 12MiB }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
seeds: { demo: 2, ci: 10, nightly: 200 }
