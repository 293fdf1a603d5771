apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
faults:
  - { at: 500h, fault: broker.kill, target: random }
steps:
  - { at: 661001ms, do: takeSnapshot }
