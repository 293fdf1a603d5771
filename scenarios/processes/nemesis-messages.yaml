# Question: does every message reach one instance, and every deployment every partition, under many random faults?
#
# What partitions tell each other is lost when a link is cut, a leader is unknown or a broker dies between
# sending and committing; then it is sent again, and comes twice or late.
apiVersion: waggle/v1alpha1
name: nemesis-messages
question: Does every message reach one instance, and every deployment every partition, under many random faults?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, deployments: distributed }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
      - parallel: dispatch
        branches:
          - [{ message: packed, key: order }]
          - [{ task: bill, type: payment }]
  - id: ticket
    steps: [{ message: answered, key: ticket }]
workload:
  - { process: order, rate: 2/s, until: 4m, redeploy: 15s, cancels: 5%, messages: { early: 30%, shared: 10% } }
  - { process: ticket, rate: 3/s, until: 4m, cancels: 15%, messages: { ttl: 40s, shared: 40%, repeats: 20% } }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 10s
  until: 4m
  every: { mean: 12s }
  weights:
    broker.kill: 4
    broker.stop: 2
    broker.powerLoss: 2
    cluster.powerLoss: 1
    network.partition: 5
    network.flap: 2
    network.loss: 3
    network.duplicate: 2
    network.reorder: 2
    network.clog: 1
    clock.jump: 1
    disk.full: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
