# Question: does a follower start over cleanly when a chunk of a snapshot arrives out of order?
#
# A transfer of many chunks takes so long that the leader switches to a newer snapshot. A late chunk of the old one
# aborts the transfer, and late chunks of the aborted attempt then arrive during the next.
apiVersion: waggle/v1alpha1
name: snapshot-chunks-out-of-order
question: Does a follower start over cleanly when a chunk of a snapshot arrives out of order?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 1KiB }
anyMoment: off
workload: [{ process: one-task, rate: 15/m, until: 5m, failures: 100%, variables: 1KiB }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.partition, target: { broker: 2 }, for: 60s }
  - { at: 64s, fault: network.reorder, target: { broker: 2 }, probability: 40%, delay: 15s, for: 4m }
  - { at: 64s, fault: network.duplicate, target: { broker: 2 }, probability: 50%, for: 4m }
expect:
  - { that: reached, event: snapshot.received }
seeds: { demo: 2, ci: 20, nightly: 500 }
