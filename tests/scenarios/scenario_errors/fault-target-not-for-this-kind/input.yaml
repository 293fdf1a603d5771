apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: sink, type: recorder }]
faults:
  - { at: 1m, fault: exporter.error, target: random }
  - { at: 1m, fault: broker.kill, target: random, exporter: sink }
  - { at: 1m, fault: broker.kill, target: random, between: [[0], [1]] }
