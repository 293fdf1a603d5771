apiVersion: waggle/v1alpha1
name: process-errors-alike
processes:
  - id: p
    steps:
      - { task: a, boundary: [{ error: e1, code: FRAUD }, { error: e2 }, { error: e3, code: FRAUD }, { error: e4 }] }
workload: [{ process: p, rate: 10/s, until: 1m }]
exporters: [{ id: e, type: recorder }]
