apiVersion: waggle/v1alpha1
name: recorded
cluster: { brokers: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 1/s, until: 2s }]
exporters: [{ id: e, type: stdio, command: [python3, -S, late.py] }]
verify: brief
