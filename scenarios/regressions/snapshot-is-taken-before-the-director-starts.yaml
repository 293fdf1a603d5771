# Only a director removes the position of a disabled exporter from the state that a restart has loaded.
apiVersion: waggle/v1alpha1
name: snapshot-is-taken-before-the-director-starts
question: May a snapshot keep a disabled exporter's position while the director has yet to start?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  logSegmentSize: 64KiB, distributionInterval: 1s, disk: { sync: 0ms } }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 35s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 3s, do: takeSnapshot }
  - { at: 4s, do: disableExporter, exporter: recorder }
  - { at: 25s, do: takeSnapshot }
faults:
  - { at: 8s, for: 1s, fault: broker.kill, target: { broker: 2 } }
  - { after: { event: broker.restart }, for: 20s, fault: broker.threadStall, thread: exporter }
expect:
  - { that: reached, event: snapshot.taken, min: 6 }
seeds: { demo: 1, ci: 5, nightly: 50 }
