# Question: do all invariants hold when a cluster is purged twice under random faults?
#
# A purge empties the partitions and the sinks, so positions and keys recur. A disabled exporter stays disabled.
apiVersion: waggle/v1alpha1
name: nemesis-purge
question: Do all invariants hold when a cluster is purged twice under random faults?
cluster:
  preset: small
  costs: fast
  version: "8.8"
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 128KiB
  deployments: distributed
  backup: { store: simulated, every: 30s, keep: 1m }
anyMoment: off
processes:
  - id: order
    steps: [{ message: paid, key: order }, { timer: wait, after: 900ms }, { task: pack }]
workload:
  - { process: order, rate: 30/m, until: 4m, failures: 5% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: paused, type: recorder }
steps:
  - { at: 30s, do: disableExporter, exporter: paused }
  - { at: 80s, do: purge }
  - { at: 90s, do: upgrade, version: "8.9" }
  - { at: 130s, do: enableExporter, exporter: paused }
  - { at: 160s, do: request, request: POST /cluster/purge }
  - { at: 161s, do: request, request: GET /cluster }
  - { at: 225s, do: restoreBackup }
nemesis:
  from: 5s
  until: 4m
  every: { mean: 12s }
  strength: wide
  weights: { all: 1, broker.duplicate: 1 }
seeds: { demo: 2, ci: 50, nightly: 5000 }
