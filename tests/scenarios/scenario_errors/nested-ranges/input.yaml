apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
cluster: { disk: { size: 64MiB, sync: 11s }, network: { loss: 51%, latency: { jitter: 1ms } } }
