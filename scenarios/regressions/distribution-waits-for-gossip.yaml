# Brokers tell each other the leaders in turn. With seven of them, lost news is repeated only after a minute, and the
# checker `distribution` must allow for that.
apiVersion: waggle/v1alpha1
name: distribution-waits-for-gossip
question: Does a deployment reach a partition whose leader is unknown long after gossip was lost?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 7, partitions: 2, replicationFactor: 1, deployments: distributed }
anyMoment: off
processes: [{ id: model, steps: [{ task: work, type: work }] }]
workload: [{ process: model, rate: 3/m, until: 1m, redeploy: 30s }]
faults:
  - { at: 1s, fault: network.messageLoss, target: { broker: 1 }, messages: gossip, for: 29s }
  - { at: 2s, fault: cluster.powerLoss, for: 10s }
heal: coreFirst
verify: brief
