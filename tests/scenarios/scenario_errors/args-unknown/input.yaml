apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters:
  - { id: mine, type: recorder, args: { bulk: { siz: 10 } } }
