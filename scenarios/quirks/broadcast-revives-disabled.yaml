# Question: does an exporter stay disabled on a follower while its leader still distributes its position?
#
# Brokers disable one after the other, and one that is down holds up those behind it. In Zeebe 8.6 a follower
# takes every row that its leader tells, so the row it has deleted comes back and holds its log.
apiVersion: waggle/v1alpha1
name: broadcast-revives-disabled
question: Does an exporter stay disabled on a follower while its leader still distributes its position?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, quirks: [broadcast-revives-disabled] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 3m }
exporters:
  - { id: stays, type: recorder }
  - { id: goes, type: recorder }
faults:
  - { at: 70s, fault: broker.kill, target: { broker: 1 }, for: 40s }
steps:
  - { at: 75s, do: disableExporter, exporter: goes }
expect:
  - { that: violation, invariant: configuration-fidelity, because: "a follower has a row of an exporter that is disabled there" }
  - { that: violation, invariant: retention, because: "the row that nobody moves holds its log" }
seeds: { demo: 2, ci: 10, nightly: 100 }
