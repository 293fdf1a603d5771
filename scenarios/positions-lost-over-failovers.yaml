# Question: are exporter positions safe when a follower that missed their updates becomes leader?
#
# For a minute one of the followers misses what the leader tells about exporters, then the leader dies. Whoever
# leads next may begin far behind what the other one knows; one exporter catches up at once, the other
# acknowledges every 20 s only. Four times.
apiVersion: waggle/v1alpha1
name: positions-lost-over-failovers
question: Are exporter positions safe when a follower that missed their updates becomes leader?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, distributionInterval: 5s }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 5m }
exporters:
  - { id: prompt, type: recorder }
  - { id: slow, type: recorder, args: { bulk: { size: 5000, delay: 20 } } }
faults:
  - { at: 5s, fault: network.messageLoss, messages: exporterState, target: { followerOf: 1 }, for: 60s }
  - { after: { event: fault.begin, delay: 55s }, fault: broker.kill, target: { leaderOf: 1 }, for: 15s }
  - { at: 75s, fault: network.messageLoss, messages: exporterState, target: { followerOf: 1 }, for: 60s }
  - { at: 130s, fault: broker.kill, target: { leaderOf: 1 }, for: 15s }
  - { at: 150s, fault: network.messageLoss, messages: exporterState, target: { followerOf: 1 }, for: 60s }
  - { at: 205s, fault: broker.kill, target: { leaderOf: 1 }, for: 15s }
  - { at: 225s, fault: network.messageLoss, messages: exporterState, target: { followerOf: 1 }, for: 60s }
  - { at: 280s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
expect:
  - { that: reached, event: role.leader, min: 4 }
  - { that: reached, event: broker.restart, min: 4 }
seeds: { demo: 2, ci: 20, nightly: 500 }
