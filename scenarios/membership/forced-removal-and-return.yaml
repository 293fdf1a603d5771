# Question: does a forced removal survive restarts, and can the lost brokers return?
#
# Two of four brokers fail and are removed by force. The survivors restart before they have elected a leader. The lost brokers
# come back with their old data, delete it, and are added again.
apiVersion: waggle/v1alpha1
name: forced-removal-and-return
question: Does a forced removal survive restarts, and can the lost brokers return?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 4, partitions: 1, replicationFactor: 4, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 80s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 10s, fault: broker.kill, target: { broker: 0 }, for: 30s }
  - { at: 10s, fault: broker.kill, target: { broker: 2 }, for: 30s }
  - { at: 12s, fault: broker.powerLoss, target: { broker: 1 }, for: 2s }
  - { at: 12s, fault: broker.kill, target: { broker: 3 }, for: 2s }
steps:
  - { at: 11s, do: request, request: "POST /cluster/brokers?force=true", body: '[1,3]' }
  - { at: 50s, do: request, request: "POST /cluster/brokers?replicationFactor=4", body: '[0,1,2,3]' }
