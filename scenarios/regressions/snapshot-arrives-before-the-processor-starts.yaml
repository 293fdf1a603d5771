# The transition has opened an empty state when its thread stalls. Raft then receives a snapshot and resets the log.
apiVersion: waggle/v1alpha1
name: snapshot-arrives-before-the-processor-starts
question: Does a follower replay onto the right state if a snapshot arrives in the middle of its transition?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  logSegmentSize: 64KiB, distributionInterval: 1s, disk: { sync: 0ms } }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 35s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 18s, do: takeSnapshot }
faults:
  - { at: 2s, for: 18s, fault: broker.kill, target: { broker: 2 } }
  - { after: { event: broker.restart, delay: 2500us }, for: 6s, fault: broker.threadStall, thread: partition }
expect:
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 1, ci: 5, nightly: 50 }
