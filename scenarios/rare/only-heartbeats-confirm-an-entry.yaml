# Question: does a leader commit an entry that only the response to a heartbeat confirms?
#
# After the restart, some responses to the first entry of a leader are lost. Nothing else is written until that
# entry is committed.
apiVersion: waggle/v1alpha1
name: only-heartbeats-confirm-an-entry
question: Does a leader commit an entry that only the response to a heartbeat confirms?
cluster: { preset: small, costs: fast, version: generic, brokers: 2, partitions: 3, replicationFactor: 2 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 5s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 8s, fault: cluster.powerLoss, for: 1s, idleCluster: true }
  - { at: 8s, fault: network.messageLoss, messages: appends, probability: 30%, for: 8s, idleCluster: true }
seeds: { demo: 4, ci: 40, nightly: 400 }
