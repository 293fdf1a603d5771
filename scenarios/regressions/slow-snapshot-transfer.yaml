# Each chunk takes a round trip, so the follower needs more than five minutes for the snapshot.
apiVersion: waggle/v1alpha1
name: slow-snapshot-transfer
question: Does the run wait for a snapshot transfer that is slow but advances?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, snapshotChunkSize: 1KiB, network: { latency: 200ms } }
anyMoment: off
processes: [{ id: waiting, steps: [{ task: work, type: work }] }]
workload: [{ process: waiting, rate: 2/s, variables: 16KiB, failures: 100%, until: 50s }]
faults: [{ at: 1s, fault: broker.kill, target: { broker: 2 }, for: 2m }]
expect: [{ that: reached, event: snapshot.received }]
verify: brief
