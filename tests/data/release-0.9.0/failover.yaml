apiVersion: waggle/v1alpha1
name: failover
workload: [{ process: one-task, rate: 5/s }]
exporters: [{ id: archive, type: recorder }]
faults: [{ at: 25s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }]
expect: [{ that: figure, name: lost, max: 0 }]
