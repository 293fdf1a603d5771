# Question: is a negative timer delay reported?
#
# It counts as one millisecond. Usually somebody has subtracted two times in the wrong order.
apiVersion: waggle/v1alpha1
name: gallery-timer-negative
question: Is a negative timer delay reported?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 10s }]
exporters:
  - { id: bad, type: faulty, args: { mode: timer-negative, mendAfter: 10s } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "a delay is not negative" }
seeds: { demo: 1, ci: 2, nightly: 20 }
