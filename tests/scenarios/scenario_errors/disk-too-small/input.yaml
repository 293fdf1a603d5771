apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
cluster: { partitions: 100, preset: small }
