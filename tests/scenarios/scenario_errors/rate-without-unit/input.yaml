apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20, until: 1m }]
