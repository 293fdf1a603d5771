# Question: do backups stay intact under random cluster and backup store faults?
#
# Five backups in two minutes, two of them at nearly the same time, one deleted and asked for again. Partitions
# send each other messages, so that a cut which is not one shows.
apiVersion: waggle/v1alpha1
name: nemesis-backup-store
question: Do backups stay intact under random cluster and backup store faults?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 128KiB
  snapshotPeriod: 1m
  distributionInterval: 5s
  clockSkew: 200ms
  deployments: distributed
  backup: { store: simulated, bandwidth: 1MiB, pageSize: 3 }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
workload:
  - { process: order, rate: 40/m, until: 2m, failures: 5%, redeploy: 20s, messages: { ttl: 30s, early: 30% } }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
steps:
  - { at: 15s, do: takeBackup, backup: 1 }
  - { at: 40s, do: takeBackup, backup: 2 }
  - { at: 41s, do: takeBackup, backup: 3 }
  - { at: 60s, do: listBackups }
  - { at: 65s, do: deleteBackup, backup: 2 }
  - { at: 75s, do: takeBackup, backup: 2 }
  - { at: 85s, do: takeBackup, backup: 4 }
  - { at: 100s, do: backupStatus, backup: 4 }
  - { at: 110s, do: takeBackup, backup: 5 }
nemesis:
  from: 5s
  until: 2m
  every: { mean: 4s }
  strength: wide
  weights:
    all: 1
    network.messageLoss: 1
    broker.powerLossAtWork: 1
    store.slow: 2
    store.busy: 2
    store.away: 2
    store.answerLoss: 2
    store.brokenUpload: 2
    store.damage: 1
    store.denied: 1
    store.noBucket: 1
tolerate:
  - { untested: failed-step, step: 6, reason: it uses the ID of a deleted backup again }
seeds: { demo: 12, ci: 200, nightly: 20000 }
