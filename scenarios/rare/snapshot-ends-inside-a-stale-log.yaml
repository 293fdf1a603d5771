# Question: does a former leader discard all of its unreplicated entries when it receives a snapshot?
#
# The leader is cut off from the other brokers but not from its clients, so it appends hundreds of entries that nobody
# else gets. The new leader's snapshot ends in the middle of that range.
apiVersion: waggle/v1alpha1
name: snapshot-ends-inside-a-stale-log
question: Does a former leader discard all of its unreplicated entries when it receives a snapshot?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 150/s, from: 5s, until: 9s }
  - { process: one-task, rate: 2/s, until: 40s }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.partition, between: [[0], [1, 2]], for: 25s }
steps:
  - { at: 28s, do: takeSnapshot }
expect:
  - { that: reached, event: snapshot.received }
seeds: { demo: 2, ci: 20, nightly: 500 }
