apiVersion: waggle/v1alpha1
name: outage
workload: [{ process: one-task, rate: 10/s, until: 5m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s..70s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { at: 90s..150s, fault: sink.down, exporter: archive, for: 2m }
expect: [{ that: figure, name: timeWithoutLeader, max: 10s }]
