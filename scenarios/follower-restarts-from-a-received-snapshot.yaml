apiVersion: waggle/v1alpha1
name: follower-restarts-from-a-received-snapshot
question: Can a follower restart from a snapshot that it has received in several chunks?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 1KiB }
anyMoment: off
workload: [{ process: one-task, rate: 10/s, until: 40s, workers: { slow: 50%, slowBy: 9s } }]
exporters: [{ id: recorder, type: recorder }]
steps: [{ at: 20s, do: takeSnapshot }]
faults:
  - { at: 5s, fault: network.partition, target: { followerOf: 1 }, for: 20s }
  - { after: { event: snapshot.received, delay: 2s }, fault: broker.kill, for: 2s }
expect: [{ that: reached, event: snapshot.received }]
seeds: { demo: 1, ci: 3, nightly: 100 }
