apiVersion: waggle/v1alpha1
name: x
workload:
  - { process: one-task, rate: 1/s, think: 1s, until: 1m }
  - { process: one-task, rate: 1/s, until: 1m, failures: 1%, workers: { failures: 2%, count: 0, slowly: 3% } }
