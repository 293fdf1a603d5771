# Question: does a sequence of steps reach its end while faults occur at random?
apiVersion: waggle/v1alpha1
writtenFor: 0.11.0
name: nemesis-runbook
question: Does a sequence of steps reach its end while faults occur at random?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2 }
workload: [{ process: one-task, rate: 2/s, until: 60s }]
exporters: [{ id: archive, type: recorder }]
steps:
  - { at: 10s, do: rebalance }
  - { after: { previous: completed, delay: 5s }, do: takeSnapshot, target: { leaderOf: 1 } }
  - { after: { previous: recovered, fault: 1 }, do: rebalance }
faults: [{ after: { step: 2 }, fault: sink.down, for: 5s }]
nemesis:
  from: 5s
  until: 60s
  every: { mean: 5s }
  weights: { broker.kill: 3, broker.stop: 1, network.partition: 2, network.loss: 1, sink.down: 1 }
seeds: { demo: 5, ci: 20, nightly: 2000 }
