# Question: is an acknowledgement of a negative position rejected and reported?
#
# An overflow, or a field never set.
apiVersion: waggle/v1alpha1
name: gallery-acks-negative
question: Is an acknowledgement of a negative position rejected and reported?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-value, value: -9223372036854775808, nth: 20 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "no record has that position" }
seeds: { demo: 1, ci: 5, nightly: 200 }
