# Question: is an overloaded disk distinguished from an engine that makes no progress?
#
# Each sync takes 100 ms, and 200 instances a second are asked for. The log takes in no more than its commits let out,
# clients compete for that, and due work waits with them; even the trickle of the end is too much. What is written
# is committed many seconds later: the scenario is to blame that the run does not end, and no timer of the engine's.
apiVersion: waggle/v1alpha1
name: disk-slower-than-its-load
question: Is an overloaded disk distinguished from an engine that makes no progress?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, disk: { sync: 100ms } }
anyMoment: off
workload: [{ process: one-task, rate: 200/s, until: 3m }]
exporters: [{ id: steady, type: recorder }]
expect:
  - { that: violation, invariant: liveness, blame: configuration, because: "the disk syncs ten times a second, the load asks for hundreds of commits" }
seeds: { demo: 1, ci: 5, nightly: 50 }
