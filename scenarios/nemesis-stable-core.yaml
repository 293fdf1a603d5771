# Question: does a healed majority make progress while the other broker keeps its faults?
#
# A bug that needs every broker goes unnoticed if all faults end together.
apiVersion: waggle/v1alpha1
name: nemesis-stable-core
question: Does a healed majority make progress while the other broker keeps its faults?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 1KiB, distributionInterval: 2s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 40s }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } } }
steps:
  - { at: 20s, do: takeSnapshot }
  - { at: 32s, do: takeSnapshot }
nemesis:
  from: 2s
  until: 40s
  every: { mean: 6s }
  after: [role.leader, broker.restart, snapshot.chunk]
  weights:
    broker.kill: 4
    broker.pause: 1
    network.partition: 4
    disk.syncError: 2
    disk.full: 1
heal: coreFirst
seeds: { demo: 2, ci: 50, nightly: 5000 }
