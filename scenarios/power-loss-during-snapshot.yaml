# Question: does one complete snapshot always survive a power loss while a snapshot is taken?
#
# Power fails at every third snapshot, on the broker that takes it: in the middle of storing it, or when it
# lies there. Segments are small, so that the log has been cut below the snapshot before and cannot stand in
# for it.
apiVersion: waggle/v1alpha1
name: power-loss-during-snapshot
question: Does one complete snapshot always survive a power loss while a snapshot is taken?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 4m }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { after: { event: snapshot.storing, nth: 4 }, fault: broker.powerLoss, for: 5s }
  - { after: { event: snapshot.taken, nth: 7 }, fault: broker.powerLoss, for: 5s }
  - { after: { event: snapshot.storing, nth: 9 }, fault: broker.powerLoss, for: 5s }
expect:
  - { that: reached, event: log.compacted }
  - { that: reached, event: broker.restart, min: 3 }
