# Question: what does a disk that fails for two seconds cost?
#
# One follower's syncs fail for two seconds, and half a minute later the other's. As documented each tries again and
# is back when its disk is. In Zeebe 8.6 each is inactive from the first error on: after the second the partition
# has no majority, and nothing goes on until somebody restarts the brokers.
apiVersion: waggle/v1alpha1
name: storage-error-ends-replica
question: What does a disk that fails for two seconds cost?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [storage-error-ends-replica] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 2m }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 20s, fault: disk.syncError, target: { broker: 1 }, probability: 100%, for: 2s }
  - { at: 50s, fault: disk.syncError, target: { broker: 2 }, probability: 100%, for: 2s }
expect:
  - { that: reached, event: partition.failed, min: 2 }
  - { that: reached, event: broker.restart, min: 2 }
