# Question: does a broker that lost its whole disk rejoin safely?
#
# It starts with nothing, also without its vote and term, and gets log or snapshot from the others. The second
# wipe hits the leader.
apiVersion: waggle/v1alpha1
name: wiped-broker
question: Does a broker that lost its whole disk rejoin safely?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, snapshotPeriod: 1m }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 15/s, until: 5m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 60s, fault: broker.wipe, target: { followerOf: 1 }, for: 15s }
  - { at: 180s, fault: broker.wipe, target: { leaderOf: 1 }, for: 15s }
expect:
  - { that: reached, event: broker.restart, min: 2 }
  - { that: reached, event: snapshot.received, min: 2 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
