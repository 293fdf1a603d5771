apiVersion: waggle/v1alpha1
name: x
processes: [{ id: p, steps: [{ task: start }] }]
workload: [{ process: p, rate: 20/s, until: 1m }]
