apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
nemesis: { from: 2m, until: 1m, every: 20s, weights: { broker.kill: 0 } }
