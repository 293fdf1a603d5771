apiVersion: waggle/v1alpha1
name: lossy
cluster: { brokers: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 1/s, until: 2s }]
exporters: [{ id: e, type: faulty, args: { mode: acks-early } }]
verify: brief
