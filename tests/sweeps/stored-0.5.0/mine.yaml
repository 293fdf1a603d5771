apiVersion: waggle/v1alpha1
name: mine
cluster: { brokers: 1, replicationFactor: 1, snapshotPeriod: 1m }
workload: [{ process: one-task, rate: 1/s, until: 2s, trickle: 4s }]
exporters: [{ id: e, type: stdio, command: [python3, -S, late.py] }]
