apiVersion: waggle/v1alpha1
name: x
processes: [{ id: p, steps: [] }, { id: p, steps: [] }, { id: one-task, steps: [] }]
workload: [{ process: p, rate: 20/s, until: 1m }]
