apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
faults:
  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s, exporter: mine }
  - { at: 10s, fault: sink.slow, exporter: other, latency: 0s }
