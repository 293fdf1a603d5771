# Question: does a follower get a second snapshot if it loses its disk again?
#
# The leader takes no snapshot in between, so it must forget that it has sent this one before.
apiVersion: waggle/v1alpha1
name: wiped-twice-under-one-leader
question: Does a follower get a second snapshot if it loses its disk again?
verify: brief
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  logSegmentSize: 64KiB
  snapshotPeriod: 15m
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 3/s, until: 130s }]
faults:
  - { at: 25s, fault: broker.wipe, target: { broker: 2 }, for: 5s }
  - { after: { event: snapshot.received, delay: 10s }, fault: broker.wipe, target: { broker: 2 }, for: 5s }
steps:
  - { at: 20s, do: takeSnapshot }
expect:
  - { that: reached, event: snapshot.received, min: 2 }
seeds: { demo: 1, ci: 3, nightly: 20 }
