apiVersion: waggle/v1alpha1
name: my scenario/1
workload: [{ process: one-task, rate: 20/s, until: 1m }]
