# Question: does a follower catch up through a snapshot when the entries it missed are already compacted?
#
# It is cut off while the others snapshot and delete segments; then it can only be sent a snapshot,
# in chunks, and must continue from there.
apiVersion: waggle/v1alpha1
name: follower-gets-snapshot
question: Does a follower catch up through a snapshot when the entries it missed are already compacted?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 256KiB, snapshotChunkSize: 16KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 30/s, until: 220s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 5s, fault: network.partition, target: { followerOf: 1 }, direction: both, for: 170s }
expect:
  - { that: reached, event: log.compacted }
  - { that: reached, event: snapshot.chunk, min: 2 }
  - { that: reached, event: snapshot.received }
