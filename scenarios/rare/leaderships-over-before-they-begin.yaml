# Question: does a replica skip the leader transition if it has already lost leadership again?
#
# The threads of a broker hear of each other up to a second late, so a new leader needs seconds to close what it ran
# as a follower. By then an operator has asked it to step down.
apiVersion: waggle/v1alpha1
name: leaderships-over-before-they-begin
question: Does a replica skip the leader transition if it has already lost leadership again?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 20/m, until: 2m }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: broker.lateNotes, target: all, delay: 1s, for: 115s }
  - { at: 10s, fault: broker.kill, target: { broker: 0 }, for: 5s }
  - { at: 40s, fault: broker.kill, target: { broker: 1 }, for: 5s }
  - { at: 70s, fault: broker.kill, target: { broker: 2 }, for: 5s }
  - { after: { event: role.leader, nth: 1, delay: 3500ms }, fault: cluster.rebalance }
  - { after: { event: role.leader, nth: 3, delay: 3500ms }, fault: cluster.rebalance }
  - { after: { event: role.leader, nth: 5, delay: 3500ms }, fault: cluster.rebalance }
seeds: { demo: 2, ci: 20, nightly: 1000 }
