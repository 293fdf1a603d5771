apiVersion: waggle/v1alpha1
name: x
processes: [{ id: p, steps: [{ task: a }] }]
workload: [{ process: q, rate: 20/s, until: 1m }]
