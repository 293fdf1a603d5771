apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters:
  - { id: e, type: recorder, args: { a: .inf, b: 99999999999999999999 } }
