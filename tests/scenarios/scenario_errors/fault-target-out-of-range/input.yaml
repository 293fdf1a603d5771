apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { at: 1m, fault: broker.kill, target: { broker: 3 } }
  - { at: 1m, fault: broker.kill, target: { leaderOf: 0 } }
