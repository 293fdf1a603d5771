apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 1/s, from: 2m, until: 1m }]
