# Question: is a disabled exporter's state removed if it acknowledges in close?
#
# In Zeebe 8.6 an acknowledgement made in close is applied after the row was deleted, and makes it again. The
# row holds the log until the next director starts.
apiVersion: waggle/v1alpha1
name: close-acknowledgement-revives-row
question: Is a disabled exporter's state removed if it acknowledges in close?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [close-acknowledgement-revives-row] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 3m }
exporters:
  - { id: prompt, type: recorder }
  - { id: flushes, type: recorder, args: { bulk: { size: 100000, delay: 100 } } }
steps:
  - { at: 70s, do: disableExporter, exporter: flushes }
expect:
  - { that: violation, invariant: configuration-fidelity, because: "a disabled exporter has a row again" }
  - { that: violation, invariant: retention, because: "the row that nobody moves holds the log" }
seeds: { demo: 2, ci: 10, nightly: 100 }
