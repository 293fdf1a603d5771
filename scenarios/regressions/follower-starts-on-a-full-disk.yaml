# Question: does a follower that starts on a full disk take a snapshot?
#
# It has no snapshot and rejects every append request with new entries. It must still learn the commit index and
# replay its log, or it can never compact.
apiVersion: waggle/v1alpha1
name: follower-starts-on-a-full-disk
question: Does a follower that starts on a full disk take a snapshot?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 2, partitions: 1, replicationFactor: 2, logSegmentSize: 64KiB, snapshotPeriod: 1m }
anyMoment: off
workload: [{ process: one-task, rate: 10/s, until: 50s }]
faults:
  - { at: 30s, fault: disk.full, target: { followerOf: 1 }, free: 100KiB, for: 3m }
  - { at: 45s, fault: broker.kill, target: { followerOf: 1 }, for: 1ms }
steps:
  - { at: 150s, do: partitionStatus, target: { followerOf: 1 } }
expect:
  - { that: answer, step: 1, status: 200, json: { 1.snapshotId: null }, max: 0 }
seeds: { demo: 1, ci: 5, nightly: 50 }
