# Question: is an open that never returns reported?
#
# A connect without a time-out.
apiVersion: waggle/v1alpha1
name: gallery-hangs-in-open
question: Is an open that never returns reported?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: hangs, in: open } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-hang, exporter: bad, blame: plugin, because: "it waits for ever" }
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "it owes an answer" }
  - { that: violation, invariant: export-at-least-once, blame: plugin, because: "no record is exported" }
seeds: { demo: 1, ci: 5, nightly: 200 }
