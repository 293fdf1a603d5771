# Question: does exporting recover when the log is compacted under a slow replay?
#
# A follower takes over with a stored position and its whole log. Its first snapshot compacts what the replay still needs.
apiVersion: waggle/v1alpha1
name: compaction-overtakes-a-replay
question: Does exporting recover when the log is compacted under a slow replay?
cluster: { preset: small, costs: fast,
  version: "8.10", brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotPeriod: 10m, distributionInterval: 1s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 1m, trickle: 4s }
exporters:
  - { id: rewinds, type: recorder, args: { rewind: 100000 }, sink: { latency: 20ms } }
faults:
  - { at: 50s, fault: broker.kill, target: { leaderOf: 1 }, for: 30s }
steps:
  - { at: 60s, do: takeSnapshot }
expect:
  - { that: reached, event: director.restarted, min: 2 }
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 2, ci: 10, nightly: 200 }
