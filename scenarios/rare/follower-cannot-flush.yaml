# Question: does a follower that cannot flush keep its commit index, and catch up when its disk works again?
#
# The other two replicas commit the entries, and the leader's heartbeats say so.
apiVersion: waggle/v1alpha1
name: follower-cannot-flush
question: Does a follower that cannot flush keep its commit index, and catch up when its disk works again?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s }]
exporters: [{ id: recorder, type: recorder }]
faults: [{ at: 5s, fault: disk.syncError, target: { followerOf: 1 }, probability: 70%, for: 15s }]
seeds: { demo: 2, ci: 20, nightly: 500 }
