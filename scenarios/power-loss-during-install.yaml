# Question: does a follower survive a power loss while it installs a received snapshot?
#
# It is cut off until it can only be sent a snapshot; power fails while it puts it in its place. Its log is
# then half reset, or reset and without a snapshot, or both are new. Then one is cut off again, and power
# fails right behind that job.
apiVersion: waggle/v1alpha1
name: power-loss-during-install
question: Does a follower survive a power loss while it installs a received snapshot?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 16KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 340s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 20s, fault: network.partition, target: { followerOf: 1 }, direction: both, for: 120s }
  - { after: { event: snapshot.installing }, fault: broker.powerLoss, for: 2s }
  - { at: 160s, fault: network.partition, target: { followerOf: 1 }, direction: both, for: 120s }
  - { after: { event: snapshot.received }, fault: broker.powerLoss, for: 2s }
expect:
  - { that: reached, event: snapshot.installing }
  - { that: reached, event: snapshot.received }
  - { that: reached, event: broker.restart, min: 2 }
