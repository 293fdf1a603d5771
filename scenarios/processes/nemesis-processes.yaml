# Question: do all invariants hold with timers, splits, joins and retries under many random faults?
#
# Timers and back-offs are due work of the leader: after every failover the new one has to find them in
# its state, and what the old one wrote twice has to be rejected.
apiVersion: waggle/v1alpha1
name: nemesis-processes
question: Do all invariants hold with timers, splits, joins and retries under many random faults?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - parallel: dispatch
        branches:
          - [{ task: pack }, { timer: cool-off, after: 3s }]
          - - choose: size
              variable: parcels
              cases: [{ equals: 1, steps: [] }, { equals: 2, steps: [{ timer: consolidate, after: 2s }] }]
              otherwise: [{ task: pallet }]
          - []
      - { task: close, type: mail }
  - id: reminder
    steps: [{ timer: wait, after: 800ms }]
workload:
  - { process: order, rate: 4/s, until: 4m, failures: 5%, retryBackoff: 3s }
  - { process: reminder, rate: 3/s, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 10s
  until: 4m
  every: { mean: 12s }
  weights:
    broker.kill: 4
    broker.stop: 1
    broker.powerLoss: 3
    cluster.powerLoss: 2
    network.partition: 3
    network.loss: 2
    network.duplicate: 2
    network.reorder: 1
    clock.jump: 1
    exporter.error: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
