apiVersion: waggle/v1alpha1
name: wiped-before-the-first-snapshot
question: Does a follower that has lost its disk get the leader's log from the first entry?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 5m }
anyMoment: off
workload: [{ process: one-task, rate: 20/m, until: 150s }]
exporters: [{ id: recorder, type: recorder }]
faults: [{ at: 10s, fault: broker.wipe, target: { followerOf: 1 }, for: 2s }]
seeds: { demo: 1, ci: 3, nightly: 100 }
