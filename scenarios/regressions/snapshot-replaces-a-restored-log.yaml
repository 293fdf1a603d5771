# Question: does a replica withdraw its last flushed index before a snapshot replaces its restored log?
#
# It must, or a crash during the installation leaves a log that ends before that index, which is
# taken for corruption. Broker 2 is cut off from the restore until the others have compacted.
apiVersion: waggle/v1alpha1
name: snapshot-replaces-a-restored-log
question: Does a replica withdraw its last flushed index before a snapshot replaces its restored log?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  logSegmentSize: 64KiB
  backup: { store: simulated }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 70s }]
steps:
  - { at: 5s, do: takeBackup, backup: 1 }
  - { at: 10s, do: restoreBackup, backup: 1 }
  - { at: 60s, do: takeSnapshot }
faults:
  - { at: 9s, fault: network.partition, target: { broker: 2 }, for: 55s }
expect:
  - { that: reached, event: snapshot.received }
seeds: { demo: 1, ci: 5, nightly: 50 }
