# The snapshot needs no log for exporters, but Raft compacts only after one has been enabled again.
# While exporting is paused, that exporter has no position and holds the whole log.
apiVersion: waggle/v1alpha1
name: new-exporter-starts-before-a-delayed-compaction
question: May segments remain if a new exporter starts between a snapshot and its compaction?
duration: 60s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 20s }]
exporters: [{ id: late, type: recorder }]
steps:
  - { at: 1s, do: disableExporter, exporter: late }
  - { at: 26s, do: takeSnapshot }
  - { at: 28s, do: enableExporter, exporter: late }
faults:
  - { at: 24s, fault: exporting.softPause, for: 30s, idleCluster: true }
  - { at: 25s, fault: broker.threadStall, target: { broker: 0 }, thread: raft, for: 5s, idleCluster: true }
expect:
  - { that: reached, event: snapshot.taken, min: 1 }
seeds: { demo: 1, ci: 5, nightly: 50 }
