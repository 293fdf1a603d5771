apiVersion: waggle/v1alpha1
name: process-branches-not-a-list
processes:
  - id: p
    steps: [{ parallel: f, branches: { a: [] } }, { parallel: g, branches: [[], [], [], [], [], [], [], [], []] }]
workload: [{ process: p, rate: 10/s, until: 1m }]
exporters: [{ id: e, type: recorder }]
