# Question: is an exporter that rejects one record forever blamed?
#
# A mapping error, a document that is too large: Zeebe retries for ever, and the healthy exporter
# waits as well.
apiVersion: waggle/v1alpha1
name: gallery-poison-record
question: Is an exporter that rejects one record forever blamed?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, position: 100 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "it refuses record 100 for ever" }
  - { that: violation, invariant: export-at-least-once, blame: plugin, because: "nothing behind record 100 is exported" }
seeds: { demo: 1, ci: 5, nightly: 200 }
