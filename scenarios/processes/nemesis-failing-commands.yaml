# Question: is a command that fails half-way rolled back, and is a key that names nothing rejected without effect?
#
# Any command may fail: those of clients, timers and other partitions, and those that follow from them in a batch.
apiVersion: waggle/v1alpha1
name: nemesis-failing-commands
question: Is a command that fails half-way rolled back, and is a key that names nothing rejected without effect?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, deployments: distributed, snapshotPeriod: 1m }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
      - { timer: pause, after: 2s }
      - { user: approve }
workload:
  - { process: order, rate: 2/s, until: 90s, redeploy: 20s, cancels: 10%, failures: 10% }
exporters: [{ id: recorder, type: recorder }]
nemesis:
  from: 3s
  until: 90s
  every: { mean: 6s }
  strength: wide
  weights:
    processing.error: 6
    client.unknownKeys: 3
    broker.kill: 2
    network.partition: 2
    network.duplicate: 1
seeds: { demo: 2, ci: 30, nightly: 5000 }
