apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { fault: broker.kill, target: random }
  - { at: 1m, after: { event: role.leader }, fault: broker.kill, target: random }
