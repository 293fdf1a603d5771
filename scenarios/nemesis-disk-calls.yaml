# Question: does a replica recover from a crash or an I/O error at any disk call?
#
# Followers are cut off while the others take snapshots and compact their logs. The faults therefore also hit the rare
# calls that install a snapshot and reset a log.
apiVersion: waggle/v1alpha1
name: nemesis-disk-calls
question: Does a replica recover from a crash or an I/O error at any disk call?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 4KiB }
anyMoment: off
workload: [{ process: one-task, rate: 4/s, until: 80s }]
exporters: [{ id: recorder, type: recorder, args: { bulk: { size: 10, delay: 1 } } }]
faults:
  - { at: 2s, fault: network.partition, target: { broker: 2 }, for: 20s }
  - { at: 21s, fault: broker.crashAtCall, target: { broker: 2 }, by: powerLoss, for: 15s }
  - { at: 40s, fault: network.partition, target: { broker: 1 }, for: 20s }
  - { at: 59s, fault: broker.crashAtCall, target: { broker: 1 }, for: 15s }
steps:
  - { at: 20s, do: takeSnapshot }
  - { at: 58s, do: takeSnapshot }
nemesis:
  until: 80s
  every: { mean: 20s }
  weights: { broker.crashAtCall: 1, disk.callError: 2 }
seeds: { demo: 4, ci: 100, nightly: 10000 }
