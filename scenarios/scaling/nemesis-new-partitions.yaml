apiVersion: waggle/v1alpha1
name: nemesis-new-partitions
question: Do definitions, messages and backups stay correct while partitions are added under random faults?
cluster:
  preset: small
  costs: fast
  version: "8.8"
  partitions: 2
  spareBrokers: 1
  sparePartitions: 3
  backup: { store: simulated, every: 20s, keep: 1m }
anyMoment: off
processes:
  - { id: order, steps: [{ task: check }, { message: paid, key: order }, { task: ship }] }
workload: [{ process: order, rate: 2/s, until: 2m, redeploy: 7s, deleteAfter: 10s, trickle: 4s }]
exporters: [{ id: archive, type: recorder }]
steps:
  - { at: 20s, do: request, request: PATCH /cluster, body: '{"partitions":{"count":3}}' }
  - { at: 70s, do: request, request: PATCH /cluster, body: '{"brokers":{"add":[3]},"partitions":{"count":5}}' }
nemesis:
  from: 19s
  until: 2m
  every: { mean: 6s }
  weights: { broker.kill: 3, broker.powerLoss: 2, broker.pause: 1, broker.wipe: 1, network.partition: 2 }
tolerate:
  - { untested: known-defect, reason: scenarios/quirks/joiner-votes-at-once.yaml shows it }
seeds: { demo: 5, ci: 5, nightly: 1000 }
