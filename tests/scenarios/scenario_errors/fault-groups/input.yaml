apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { at: 1m, fault: network.partition, between: [[0], [1], [2]] }
  - { at: 1m, fault: network.partition, between: [[0, 1], [1]] }
  - { at: 1m, fault: network.partition, between: [[0], [9]], direction: left }
