# Question: does a replica that became leader while idle create duplicate keys or instances?
#
# A few instances, silence until the followers have replayed, the leader dies, a few more, and so on
# (2021-11-11 in Zeebe's chaos days: keys came twice after such failovers).
apiVersion: waggle/v1alpha1
name: failover-after-idle
question: Does a replica that became leader while idle create duplicate keys or instances?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 1m }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 5/s, from: 0s, until: 10s }
  - { process: one-task, rate: 5/s, from: 70s, until: 80s }
  - { process: one-task, rate: 5/s, from: 140s, until: 150s }
  - { process: one-task, rate: 5/s, from: 210s, until: 220s }
  - { process: one-task, rate: 5/s, from: 280s, until: 290s }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
  - { id: prompt, type: recorder }
faults:
  - { at: 60s, fault: broker.kill, target: { leaderOf: 1 }, for: 30s, idleCluster: true }
  - { at: 130s, fault: broker.kill, target: { leaderOf: 1 }, for: 30s, idleCluster: true }
  - { at: 200s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 30s, idleCluster: true }
  - { at: 270s, fault: broker.stop, target: { leaderOf: 1 }, for: 30s, idleCluster: true }
expect:
  - { that: figure, name: processingRecovery, max: 45s }
  - { that: reached, event: broker.restart, min: 4 }
  - { that: duplicates.ratio, exporter: prompt, max: 1% }
