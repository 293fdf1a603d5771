# The log is compacted while an exporter is disabled. A restore of the cluster and the sink enables the
# exporter again, which cannot receive the compacted records.
apiVersion: waggle/v1alpha1
name: restore-enables-an-exporter
question: Does an exporter that a restore enables receive all records after the backup?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB, backup: { store: simulated } }
anyMoment: off
processes: [{ id: without-jobs, steps: [{ timer: wait, after: 1ms }] }]
workload:
  - { process: one-task, rate: 2/s, until: 3s }
  - { process: without-jobs, rate: 20/s, from: 4s, until: 15s }
  - { process: one-task, rate: 2/s, from: 30s, until: 35s }
exporters:
  - { id: recorder, type: recorder, args: { filter: { recordTypes: [EVENT], valueTypes: [JOB] } } }
steps:
  - { at: 1s, do: disableExporter, exporter: recorder }
  - { at: 12s, do: takeSnapshot }
  - { at: 14s, do: dumpSinks }
  - { at: 16s, do: takeSnapshot }
  - { at: 18s, do: takeBackup, backup: 1 }
  - { at: 22s, do: restoreBackup, sinks: dump }
seeds: { demo: 1, ci: 5, nightly: 50 }
