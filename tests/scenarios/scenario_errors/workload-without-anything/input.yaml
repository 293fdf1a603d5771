apiVersion: waggle/v1alpha1
name: x
workload:
  - { process: one-task, until: 1m }
  - { process: one-task, burst: { size: 5 }, rate: { from: 1/s, to: 2/s }, until: 1m }
