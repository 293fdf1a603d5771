# Question: What happens to an exporter that inserts rows and expects no duplicate?
#
# The new leader begins at an older position. The table has that record and refuses it, and the
# exporter tries again for ever. `onConflict: ignore` is the cure.
apiVersion: waggle/v1alpha1
name: insert-only
question: What happens to an exporter that inserts rows and expects no duplicate?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s }]
services: [{ id: rows, type: table }]
exporters: [{ id: sql, type: recorder, sink: { service: rows } }]
faults:
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
expect:
  - that: violation
    invariant: liveness
    blame: plugin
    because: the first repeated record violates the unique key
  - that: violation
    invariant: export-at-least-once
    blame: plugin
    because: nothing behind it is exported
seeds: { demo: 1, ci: 10, nightly: 500 }
