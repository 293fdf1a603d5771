apiVersion: waggle/v1alpha1
name: x
cluster:
  backup: { keep: 2m }
workload: [{ process: one-task, rate: 20/s, until: 1m }]
