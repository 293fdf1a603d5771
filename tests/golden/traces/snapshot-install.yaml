# A follower is away until the log it needs is gone: it gets the snapshot in chunks.
apiVersion: waggle/v1alpha1
name: golden-snapshot-install
cluster: { preset: small, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotChunkSize: 1KiB, costs: none }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 140s }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.partition, target: { followerOf: 1 }, for: 130s }
expect:
  - { that: reached, event: snapshot.received, min: 1 }
