# Question: does a snapshot arrive when the disks at both ends fail one after the other?
#
# Broker 2 is cut off until it can only be sent a snapshot. At first its disk is full, then it cannot make
# durable what it has received, and at last the leader fails to read pieces of what it sends.
apiVersion: waggle/v1alpha1
name: snapshot-between-failing-disks
question: Does a snapshot arrive when the disks at both ends fail one after the other?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotChunkSize: 1KiB, network: { latency: 5ms } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 3m, variables: 2KiB, workers: { slow: 50% } }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.partition, target: { broker: 2 }, for: 125s }
  - { at: 130s, fault: disk.full, target: { broker: 2 }, for: 5s }
  - { at: 135s, fault: disk.syncError, target: { broker: 2 }, probability: 100%, for: 15s }
  - { at: 150s, fault: disk.readError, target: { broker: 0 }, probability: 20%, for: 5s }
expect:
  - { that: reached, event: snapshot.received }
seeds: { demo: 2, ci: 20, nightly: 1000 }
