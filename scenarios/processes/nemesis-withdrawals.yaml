# Question: are message boundary events and output collections correct under many random faults?
#
# A withdrawal may come while the activity ends by itself, twice, or to a leader that is gone.
apiVersion: waggle/v1alpha1
name: nemesis-withdrawals
question: Are message boundary events and output collections correct under many random faults?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
processes:
  - id: order
    steps:
      - subprocess: fulfil
        steps: [{ task: pack }, { timer: cool-off, after: 3s }, { task: ship, type: mail }]
        boundary:
          - { message: withdrawn, key: order, steps: [{ task: refund, type: payment }] }
          - { message: asked, key: order, interrupting: false, steps: [{ task: answer, type: mail }] }
      - task: inspect
        forEach: items
        item: each
        output: findings
        result: finding
      - user: rate
        forEach: items
        output: ratings
        result: rating
        sequential: true
        boundary:
          - { message: enough, key: order }
          - { message: helped, key: order, interrupting: false, steps: [{ task: thank }] }
          - { timer: late, after: 6s }
workload:
  - { process: order, rate: 1/s, until: 4m, failures: 2%, cancels: 3%, messages: { ttl: 20s, early: 30%, shared: 10% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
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
