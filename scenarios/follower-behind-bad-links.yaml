# Question: does a disconnected follower catch up over links that lose, duplicate and reorder messages?
#
# The leader has compacted meanwhile, so a snapshot goes over in small chunks; the follower dies once in the
# middle of it (2021-01-07 in Zeebe's chaos days).
apiVersion: waggle/v1alpha1
name: follower-behind-bad-links
question: Does a disconnected follower catch up over links that lose, duplicate and reorder messages?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 1m, snapshotChunkSize: 4KiB }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 6m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 10s, fault: network.partition, target: { followerOf: 1 }, for: 3m }
  - { at: 185s, fault: network.loss, probability: 5%, for: 60s }
  - { at: 185s, fault: network.duplicate, probability: 5%, for: 60s }
  - { at: 185s, fault: network.reorder, probability: 5%, for: 60s }
  - { after: { event: snapshot.received, nth: 1 }, fault: broker.kill, for: 10s }
expect:
  - { that: figure, name: processingRecoveryAfterEnd, max: 2m }
  - { that: reached, event: snapshot.chunk, min: 2 }
  - { that: reached, event: broker.restart, min: 1 }
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
