# Question: what if leaders die faster than a new one can take over?
#
# Ten kills of whoever leads, in about a minute (2020-10-13 in Zeebe's chaos days): transitions are cut
# off by the next one, exporters are opened and closed without exporting, snapshots never finish.
apiVersion: waggle/v1alpha1
name: leaders-killed-in-a-row
question: What if leaders die faster than a new one can take over?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 2m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 1 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 2 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 3 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 4 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 5 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 6 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 7 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 8 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
  - { after: { event: role.leader, nth: 9 }, fault: broker.kill, target: { leaderOf: 1 }, for: 3s }
expect:
  - { that: figure, name: processingRecovery, max: 3m }
  - { that: reached, event: role.leader, min: 10 }
  - { that: reached, event: broker.restart, min: 10 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
