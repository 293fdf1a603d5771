apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { at: 10s, fault: store.away, for: 5s }
nemesis: { from: 1s, until: 50s, every: { mean: 5s }, weights: { store.slow: 1, broker.kill: 1 } }
