apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { at: 1m, fault: broker.kill }
  - { at: 1m, fault: broker.kill, target: { leaderOf: 1, broker: 0 } }
  - { at: 1m, fault: network.partition }
