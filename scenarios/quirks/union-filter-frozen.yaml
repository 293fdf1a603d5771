# Question: does an exporter that is enabled later receive records that no other exporter accepts?
#
# In Zeebe 8.6 the director decides at its start which records any exporter takes. One that is enabled later
# is skipped for all others, and its position moves over them.
apiVersion: waggle/v1alpha1
name: union-filter-frozen
question: Does an exporter that is enabled later receive records that no other exporter accepts?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [union-filter-frozen] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 3m }
exporters:
  - { id: narrow, type: recorder, args: { filter: { valueTypes: [JOB] } } }
  - { id: wide, type: recorder }
faults:
  - { at: 20s, fault: broker.stop, target: { leaderOf: 1 }, for: 5s }
steps:
  - { at: 5s, do: disableExporter, exporter: wide }
  - { at: 1m, do: enableExporter, exporter: wide }
expect:
  - { that: violation, invariant: export-at-least-once, blame: engine, because: "records that `narrow` does not take never reach `wide`" }
  - { that: violation, invariant: liveness, blame: engine, because: "those records are still missing at the end" }
seeds: { demo: 2, ci: 10, nightly: 100 }
