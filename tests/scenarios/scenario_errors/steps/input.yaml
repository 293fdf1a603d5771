apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
steps:
  - { at: 10s }
  - { do: takeSnapshot }
  - { at: 10s, do: pauseExport }
  - { at: 10s, do: rebalance, partition: 2 }
  - { at: 10s, do: rebalance, target: { broker: 3 } }
