# Question: do all invariants hold when a cluster is upgraded and exporters are removed under random faults?
apiVersion: waggle/v1alpha1
name: nemesis-upgrades
question: Do all invariants hold when a cluster is upgraded and exporters are removed under random faults?
cluster:
  preset: small
  costs: fast
  version: "8.7"
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 128KiB
  distributionInterval: 5s
  backup: { store: simulated, every: 40s }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 4m, failures: 5% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: removed, type: recorder }
faults:
  - { at: 15s, fault: exporter.unconfigure, exporter: removed, for: 150s }
steps:
  - { at: 20s, do: upgrade, version: "8.8" }
  - { at: 60s, do: request, request: POST /flowControl, body: '{"write":{"enabled":true,"limit":200}}' }
  - { at: 80s, do: upgrade, version: "8.9", exporter: bulky, build: { args: { bulk: { size: 10, delay: 2 } } } }
  - { at: 140s, do: deleteExporter, exporter: removed }
  - { at: 170s, do: upgrade, version: "8.10" }
  - { at: 220s, do: request, request: GET /backupRuntime/state }
nemesis:
  from: 5s
  until: 4m
  every: { mean: 8s }
  strength: wide
  weights: { all: 1, broker.duplicate: 1 }
seeds: { demo: 2, ci: 50, nightly: 5000 }
