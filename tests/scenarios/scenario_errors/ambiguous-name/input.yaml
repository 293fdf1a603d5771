apiVersion: waggle/v1alpha1
name: off
workload: [{ process: one-task, rate: 20/s, until: 1m }]
