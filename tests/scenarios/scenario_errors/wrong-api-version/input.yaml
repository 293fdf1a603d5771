apiVersion: waggle/v2
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
