# Question: what happens to an isolated leader that still considers itself leader?
#
# First nobody hears it and it hears nobody; then its messages go out but no answers come back.
# It must not commit or export anything as a committed record that the new leader does not have.
apiVersion: waggle/v1alpha1
name: partitioned-leader
question: What happens to an isolated leader that still considers itself leader?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 150s }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 50, delay: 1 } } }
faults:
  - { at: 30s, fault: network.partition, target: { leaderOf: 1 }, direction: both, for: 30s }
  - { at: 90s, fault: network.partition, target: { leaderOf: 2 }, direction: secondToFirst, for: 30s }
expect:
  - { that: reached, event: fault.begin, min: 2 }
  - { that: reached, event: role.leader, min: 1 }
