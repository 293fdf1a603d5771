# Two followers return just after a snapshot, and receive it while they install their services.
apiVersion: waggle/v1alpha1
name: transfer-during-a-slow-transition
question: Does a follower start from the right state if a snapshot arrives at any step of its transition?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 5, replicationFactor: 5, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
steps: [{ at: 15s, do: takeSnapshot }]
faults:
  - { at: 2s, for: 15s, fault: broker.kill, target: { broker: 3 } }
  - { at: 2s, for: 18s, fault: broker.kill, target: { broker: 4 } }
nemesis: { from: 16s, until: 25s, every: { mean: 5s }, delayPoints: [roleChange], weights: { sink.slow: 1 } }
expect:
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 2, ci: 30, nightly: 1000 }
