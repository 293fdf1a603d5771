# Question: is an exporter's fatal error reported, and does the host continue?
#
# FATAL counts as a failure like any other, but nobody should overlook it.
apiVersion: waggle/v1alpha1
name: gallery-fatal
question: Is an exporter's fatal error reported, and does the host continue?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fatal, nth: 20 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "FATAL is no way out: the record comes again" }
seeds: { demo: 1, ci: 5, nightly: 200 }
