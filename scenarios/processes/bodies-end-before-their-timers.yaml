apiVersion: waggle/v1alpha1
name: bodies-end-before-their-timers
question: Is the boundary timer of a multi-instance activity cancelled when the activity completes?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
processes:
  - id: album
    steps:
      - { task: photo, forEach: photos, item: photo, boundary: [{ timer: dark, after: 30s, steps: [] }] }
workload: [{ process: album, rate: 1/s, until: 3s }]
exporters: [{ id: recorder, type: recorder }]
expect: [{ that: coverage, name: EVENT.TIMER.CANCELED }]
seeds: { demo: 1, ci: 3, nightly: 100 }
