# Question: does a follower get its snapshot from the next leader when the first one dies half-way?
#
# It is cut off until it can only be sent a snapshot. The next leader has its own one of that time, cut into
# pieces that do not fit those which the follower has already.
apiVersion: waggle/v1alpha1
name: leader-dies-while-it-sends-a-snapshot
question: Does a follower get its snapshot from the next leader when the first one dies half-way?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotChunkSize: 1KiB, network: { latency: 5ms } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 160s, variables: 2KiB, workers: { slow: 50% } }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.partition, target: { followerOf: 1 }, for: 130s }
  - { after: { event: snapshot.chunk, nth: 5 }, fault: broker.kill, for: 10s }
expect:
  - { that: reached, event: role.leader }
  - { that: reached, event: snapshot.received }
seeds: { demo: 2, ci: 20, nightly: 1000 }
