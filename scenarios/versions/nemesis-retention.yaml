# Question: do all invariants hold when removed exporters and continuous backups hold the log under random faults?
apiVersion: waggle/v1alpha1
name: nemesis-retention
question: Do all invariants hold when removed exporters and continuous backups hold the log under random faults?
cluster:
  preset: small
  costs: fast
  version: "8.10"
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 128KiB
  distributionInterval: 5s
  backup: { store: simulated, continuous: true, every: 25s, keep: 1m }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 5m, failures: 5% }
exporters:
  - { id: returns, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: disabled, type: recorder }
faults:
  - { at: 70s, fault: exporter.unconfigure, exporter: returns, for: 90s }
  - { at: 70s, fault: exporter.unconfigure, exporter: disabled, for: 90s }
steps:
  - { at: 75s, do: upgrade, exporter: returns, build: { args: { bulk: { size: 20, delay: 1 } } } }
  - { at: 120s, do: disableExporter, exporter: disabled }
  - { at: 165s, do: upgrade, exporter: returns, build: { args: { bulk: { size: 80, delay: 1 } } } }
  - { at: 200s, do: enableExporter, exporter: disabled, initializeFrom: returns }
  - { at: 230s, do: takeBackup }
  - { at: 260s, do: restoreBackup }
nemesis:
  from: 5s
  until: 5m
  every: { mean: 10s }
  strength: wide
  weights: { all: 1 }
seeds: { demo: 2, ci: 50, nightly: 5000 }
