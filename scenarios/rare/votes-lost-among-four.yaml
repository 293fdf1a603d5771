# Question: do four replicas elect one leader when votes are lost or delayed?
#
# Of four votes two decide nothing, for or against: a candidate asks again in a new term, and gives up after
# that. What it had asked for before arrives when the term is over.
apiVersion: waggle/v1alpha1
name: votes-lost-among-four
question: Do four replicas elect one leader when votes are lost or delayed?
cluster: { preset: small, costs: fast, version: generic, brokers: 4, partitions: 3, replicationFactor: 4 }
anyMoment: off
workload: [{ process: one-task, rate: 20/m, until: 3m }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 10s, fault: network.messageLoss, messages: votes, probability: 30%, for: 170s }
  - { at: 10s, fault: network.reorder, probability: 40%, delay: 5s, for: 170s }
  - { at: 11s, fault: broker.kill, target: { broker: 0 }, for: 10s }
  - { at: 60s, fault: broker.kill, target: { broker: 1 }, for: 10s }
  - { at: 110s, fault: broker.kill, target: { broker: 2 }, for: 10s }
expect:
  - { that: reached, event: role.leader, min: 2 }
seeds: { demo: 2, ci: 20, nightly: 1000 }
