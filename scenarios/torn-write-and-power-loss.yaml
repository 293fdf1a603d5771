# Question: does the log survive power losses that tear writes which were not synced yet?
#
# One broker loses power, then all of them at once. Nothing that was committed may be missing
# afterwards: it was synced on a majority before it was called committed.
apiVersion: waggle/v1alpha1
name: torn-write-and-power-loss
question: Does the log survive power losses that tear writes which were not synced yet?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 150s, variables: 1KiB }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 100, delay: 2 } } }
faults:
  - { at: 10s, fault: disk.tornWrites, target: all, for: 150s }
  - { at: 40s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 10s }
  - { at: 80s, fault: cluster.powerLoss, for: 5s }
  - { after: { event: snapshot.taken, nth: 4 }, fault: broker.powerLoss, for: 10s }
expect:
  - { that: reached, event: broker.restart, min: 4 }
