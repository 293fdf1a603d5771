# Each failed transfer makes the follower replay its log, so the leader must pause between them.
# Without the pauses, the run exceeds `maxWork`.
apiVersion: waggle/v1alpha1
name: snapshot-never-fits-the-disk
question: Does a follower that has no space for a snapshot keep replaying its log?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, logSegmentSize: 64KiB, snapshotChunkSize: 4KiB, network: { latency: 10ms } }
anyMoment: off
processes: [{ id: waiting, steps: [{ task: work, type: work }] }]
workload: [{ process: waiting, rate: 3/s, variables: 2KiB, failures: 100%, until: 50s }]
faults: [{ at: 20s, fault: disk.full, target: { broker: 2 }, free: 16KiB, for: 3m }]
expect: [{ that: reached, event: snapshot.received }]
maxWork: 170000
verify: brief
