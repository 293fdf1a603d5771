# Question: does a leader work again if it was deposed and re-elected while its partition actor stalled?
#
# The actor that starts and stops the services learns of both role changes at once.
apiVersion: waggle/v1alpha1
name: thread-stalls-over-an-election
question: Does a leader work again if it was deposed and re-elected while its partition actor stalled?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 1m }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 10s, fault: broker.threadStall, target: { leaderOf: 1 }, thread: partition, for: 30s }
  # The leader loses its majority. Its log is the longest, so it wins when one follower returns.
  - { at: 12s, fault: broker.kill, target: { broker: 1 }, for: 10s }
  - { at: 12s, fault: broker.kill, target: { broker: 2 }, for: 28s }
seeds: { demo: 2, ci: 10, nightly: 500 }
