# Question: does an exporter that is initialised from another one receive the records that were in flight?
#
# In Zeebe 8.6 the reader does not go back when an exporter begins as a copy of another: what the source had
# not acknowledged is behind the reader, and once the copy acknowledges anything newer it is gone.
apiVersion: waggle/v1alpha1
name: enabled-copy-misses-in-flight
question: Does an exporter that is initialised from another one receive the records that were in flight?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [enabled-copy-misses-in-flight] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 3m }
exporters:
  - { id: first, type: recorder, args: { bulk: { size: 500, delay: 20 } } }
  - { id: second, type: recorder }
steps:
  - { at: 5s, do: disableExporter, exporter: second }
  - { at: 70s, do: enableExporter, exporter: second, initializeFrom: first }
expect:
  - { that: violation, invariant: export-at-least-once, blame: engine, because: "records in flight at the source never reach the copy" }
  - { that: violation, invariant: liveness, blame: engine, because: "those records are still missing at the end" }
seeds: { demo: 2, ci: 10, nightly: 100 }
