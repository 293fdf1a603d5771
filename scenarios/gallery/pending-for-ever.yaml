# Question: is an exporter that never completes a pending record blamed?
#
# The callback is forgotten. Nobody else gets a record until the leader changes.
apiVersion: waggle/v1alpha1
name: gallery-pending-for-ever
question: Is an exporter that never completes a pending record blamed?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: pending, nth: 100, times: 1, value: 2 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "it owes an answer" }
  - { that: violation, invariant: export-at-least-once, blame: plugin, because: "nothing behind it is exported" }
seeds: { demo: 1, ci: 5, nightly: 200 }
