# Do a thousand partitions over a hundred brokers elect, work, fail over and come to rest?
apiVersion: waggle/v1alpha1
name: thousand-partitions
cluster: { preset: small, costs: fast, version: generic,
  brokers: 100, partitions: 1000, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 100/s, until: 20s }
exporters:
  - { id: first, type: recorder }
faults:
  - { at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 8s, fault: broker.kill, target: { leaderOf: 500 }, for: 5s }
  - { at: 10s, fault: network.partition, between: [[7, 42], [8, 9, 41, 43]], for: 5s }
expect:
  - { that: reached, event: role.leader, min: 10 }
