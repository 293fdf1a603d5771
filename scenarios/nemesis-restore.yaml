# Question: do all invariants hold when backups are taken and one is restored, under random faults?
#
# Faults go on while the disks are exchanged: restores die and are run again, the store fails them, brokers stay down.
# Where the backup has not been completed, or the store does not give it out, the old disks come back.
apiVersion: waggle/v1alpha1
name: nemesis-restore
question: Do all invariants hold when backups are taken and one is restored, under random faults?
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
  backup: { store: simulated }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
workload:
  - { process: order, rate: 30/m, until: 130s, failures: 5%, messages: { ttl: 20s, early: 30% } }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 5s
  until: 130s
  every: { mean: 6s }
  strength: wide
  weights: { all: 1 }
steps:
  - { at: 65s, do: takeBackup, backup: 1 }
  - { at: 80s, do: takeBackup, backup: 2 }
  - { at: 95s, do: restoreBackup, backup: 1 }
  - { at: 120s, do: takeBackup, backup: 3 }
seeds: { demo: 2, ci: 50, nightly: 5000 }
