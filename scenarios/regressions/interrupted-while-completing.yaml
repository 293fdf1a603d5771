apiVersion: waggle/v1alpha1
name: interrupted-while-completing
question: Does a boundary event that was triggered just before its activity completes still interrupt it?
# Each command waits for its own commit, so some timers trigger while the command that completes their sub-process waits.
duration: 20s
cluster: { preset: small, costs: fast, version: generic,
  maxCommandsInBatch: 1, network: { latency: { base: 5ms, jitter: 5ms } } }
anyMoment: off
processes:
  - id: order
    steps:
      - { subprocess: pick, steps: [], boundary: [{ timer: early, after: 60ms, steps: [] }] }
      - { subprocess: pack, steps: [], boundary: [{ timer: later, after: 80ms, steps: [] }] }
      - { subprocess: ship, steps: [], boundary: [{ timer: last, after: 100ms, steps: [] }] }
workload: [{ process: order, rate: 2/s, until: 20s }]
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }
