# Question: does an invalid return value count as a failure?
#
# Uninitialised results are the commonest mistake of plugins written by hand.
apiVersion: waggle/v1alpha1
name: gallery-garbage-result
question: Does an invalid return value count as a failure?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: garbage, nth: 20, value: -2147483648 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "INT32_MIN is no result" }
seeds: { demo: 1, ci: 5, nightly: 200 }
