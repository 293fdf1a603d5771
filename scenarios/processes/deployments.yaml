# Question: does every deployment reach every partition while brokers restart and links fail?
#
# Partition 1 hands deployments on and tries again with longer and longer pauses; commands and answers
# are lost when leaders change, and partitions get versions out of order.
apiVersion: waggle/v1alpha1
name: deployments
question: Does every deployment reach every partition while brokers restart and links fail?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, deployments: distributed }
anyMoment: off
processes:
  - id: reminder
    steps: [{ timer: wait, after: 800ms }, { task: remind, type: mail }]
workload:
  - { process: reminder, rate: 3/s, until: 4m, redeploy: 6s }
  - { process: one-task, rate: 2/s, until: 4m, redeploy: 11s }
faults:
  - { at: 20s, fault: network.partition, between: [[0], [1]], direction: both, for: 25s }
  - { at: 60s, fault: broker.stop, target: { broker: 0 }, for: 10s }
  - { at: 80s, fault: broker.stop, target: { broker: 1 }, for: 10s }
  - { at: 100s, fault: broker.stop, target: { broker: 2 }, for: 10s }
  - { at: 125s, fault: broker.kill, target: { leaderOf: 1 }, for: 15s }
  - { at: 150s, fault: network.partition, target: { leaderOf: 2 }, for: 20s }
  - { at: 190s, fault: broker.kill, target: { leaderOf: 3 }, for: 15s }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
seeds: { demo: 2, ci: 20, nightly: 1000 }
