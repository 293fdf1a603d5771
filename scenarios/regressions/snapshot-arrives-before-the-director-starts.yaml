# The director starts from the state that its transition opened, although a newer snapshot has arrived since.
apiVersion: waggle/v1alpha1
name: snapshot-arrives-before-the-director-starts
question: May a stalled director start below a snapshot that has just arrived?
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
  - { after: { event: broker.restart }, for: 6s, fault: broker.threadStall, thread: exporter }
expect:
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 1, ci: 5, nightly: 50 }
