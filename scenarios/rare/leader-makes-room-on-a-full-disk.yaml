# Question: does a leader whose disk is full compact its log before it gives up?
#
# It keeps some entries that a snapshot holds already, so that followers which are little behind need no
# snapshot. Entries are large here, and these take several segments. No watermark stops the load before.
apiVersion: waggle/v1alpha1
name: leader-makes-room-on-a-full-disk
question: Does a leader whose disk is full compact its log before it gives up?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  logSegmentSize: 64KiB
  disk: { freeSpace: { processing: 0B, replication: 0B } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, variables: 8KiB, until: 150s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 130s, fault: disk.full, target: { leaderOf: 1 }, for: 15s }
expect:
  - { that: reached, event: log.compacted, min: 2 }
seeds: { demo: 2, ci: 20, nightly: 1000 }
