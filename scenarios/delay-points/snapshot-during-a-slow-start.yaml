# The brokers restart without a snapshot, so their states have no exporter position until a director has started.
apiVersion: waggle/v1alpha1
name: snapshot-during-a-slow-start
question: Does a snapshot keep the log for an exporter that has yet to start?
verify: brief
cluster: { preset: small, costs: fast, version: generic, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
steps: [{ at: 24s, do: takeSnapshot }]
faults:
  - { at: 1s, for: 25s, fault: sink.down }
  - { at: 19s, for: 1s, fault: cluster.powerLoss }
nemesis: { from: 19s, until: 25s, every: { mean: 10s }, delayPoints: [start], weights: { sink.slow: 1 } }
seeds: { demo: 2, ci: 30, nightly: 1000 }
