apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
steps:
  - { at: 5m, do: backup, id: 7 }
tolerate: []
