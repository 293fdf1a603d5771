apiVersion: waggle/v1alpha1
name: a
workload: [{ process: one-task, rate: 1/s, until: 5s }]
faults:
  - { at: 1s, fault: broker.kill, target: leader, for: 1s }
