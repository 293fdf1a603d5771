# Question: does a one-way network partition stop a Zeebe partition or cause endless elections?
#
# A leader that can be heard but hears nothing must step down; one that hears but is not heard is replaced. A link
# that comes and goes every two seconds must not depose anyone for good, and a clogged link lets all go at once.
apiVersion: waggle/v1alpha1
name: one-way-links
question: Does a one-way network partition stop a Zeebe partition or cause endless elections?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 15/s, until: 6m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 30s, fault: network.partition, target: { leaderOf: 1 }, direction: secondToFirst, for: 40s }
  - { at: 100s, fault: network.partition, target: { leaderOf: 1 }, direction: firstToSecond, for: 40s }
  - { at: 170s, fault: network.flap, target: { leaderOf: 1 }, period: 2s, for: 40s }
  - { at: 240s, fault: network.clog, target: { followerOf: 1 }, for: 40s }
expect:
  - { that: reached, event: role.leader, min: 3, max: 40 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
