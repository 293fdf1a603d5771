apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { at: 1m, fault: broker.kil, target: random }
  - { at: 1m, fault: exporting.nap }
