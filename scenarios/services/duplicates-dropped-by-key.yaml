# Question: what does a sink lose if it deduplicates by record key?
#
# Most of the log. A key names a job or an element, not a record: CREATED and COMPLETED share it,
# and many commands have -1. Partition and position name one record, so that table drops what the
# failover repeats and nothing else.
apiVersion: waggle/v1alpha1
name: duplicates-dropped-by-key
question: What does a sink lose if it deduplicates by record key?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s }]
services:
  - { id: by-key, type: table, unique: key, onConflict: ignore }
  - { id: by-position, type: table, unique: position, onConflict: ignore, duplicates: forbidden }
exporters:
  - { id: naive, type: recorder, sink: { service: by-key } }
  - { id: careful, type: recorder, sink: { service: by-position } }
faults:
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
expect:
  - that: violation
    invariant: sink-loss
    exporter: naive
    blame: sink
    because: different records have the same key
  - { that: service, service: by-key, figure: lost, min: 1000 }
  - { that: service, service: by-position, figure: lost, max: 0 }
  - { that: service, service: by-position, figure: conflicts, min: 1 }
seeds: { demo: 1, ci: 10, nightly: 500 }
