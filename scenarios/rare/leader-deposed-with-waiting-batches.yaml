# The leader's links lose votes and appends, so its successor's configure request is the first message of the new term
# that reaches it. Its threads hear of each other late, so batches are still on their way to Raft then.
apiVersion: waggle/v1alpha1
name: leader-deposed-with-waiting-batches
question: Does a leader drop its waiting batches when a configure request deposes it?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 10/s, until: 20s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 9s, fault: broker.lateNotes, target: { leaderOf: 1 }, delay: 500ms, for: 10s }
  - { at: 10s, fault: network.messageLoss, target: { leaderOf: 1 }, messages: votes, for: 8s }
  - { at: 10s, fault: network.messageLoss, target: { leaderOf: 1 }, messages: appends, for: 8s }
seeds: { demo: 1, ci: 5, nightly: 200 }
