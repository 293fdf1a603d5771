# A new leader may already process commands when its disk fails, although its other services are not installed yet.
apiVersion: waggle/v1alpha1
name: leader-deposed-in-a-slow-transition
question: Does a leader discard uncommitted state if it is deposed at any step of its transition?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 3m }]
exporters: [{ id: recorder, type: recorder }]
nemesis:
  until: 3m
  every: { mean: 15s }
  delayPoints: [roleChange]
  weights: { disk.syncError: 1 }
seeds: { demo: 2, ci: 30, nightly: 1000 }
