# Question: does a rebalance bring leaders back to their primaries without loss?
#
# After a kill and a restart one broker leads more than its share; the operator asks for a rebalance.
apiVersion: waggle/v1alpha1
name: leaders-back-to-primaries
question: Does a rebalance bring leaders back to their primaries without loss?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 15/s, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 30s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { at: 80s, fault: cluster.rebalance }
  - { at: 120s, fault: broker.kill, target: { leaderOf: 2 }, for: 20s }
  - { at: 170s, fault: cluster.rebalance }
expect:
  - { that: reached, event: role.leader, min: 4, max: 10 }
  - { that: reached, event: broker.restart, min: 2 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
