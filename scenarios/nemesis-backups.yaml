# Question: does every backup finish, and is every completed one valid, under many random faults?
#
# Backups are begun one after the other while partitions send each other messages, leaders change and links are
# cut; some are deleted, finished or not. Judges look at what the store was given.
apiVersion: waggle/v1alpha1
name: nemesis-backups
question: Does every backup finish, and is every completed one valid, under many random faults?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, deployments: distributed, backup: { store: simulated } }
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
steps:
  - { at: 10s, do: takeBackup, backup: 1 }
  - { at: 24s, do: takeBackup, backup: 2 }
  - { at: 38s, do: takeBackup, backup: 3 }
  - { at: 52s, do: takeBackup, backup: 4 }
  - { at: 66s, do: takeBackup, backup: 5 }
  - { at: 80s, do: takeBackup, backup: 6 }
  - { at: 94s, do: takeBackup, backup: 7 }
  - { at: 108s, do: takeBackup, backup: 8 }
  - { at: 122s, do: takeBackup, backup: 9 }
  - { at: 136s, do: takeBackup, backup: 10 }
  - { at: 150s, do: takeBackup, backup: 11 }
  - { at: 24s, do: deleteBackup, backup: 2 }
  - { at: 52s, do: deleteBackup, backup: 4 }
  - { at: 80s, do: deleteBackup, backup: 6 }
  - { at: 108s, do: deleteBackup, backup: 8 }
  - { at: 170s, do: listBackups }
seeds: { demo: 3, ci: 50, nightly: 5000 }
