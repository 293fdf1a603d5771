apiVersion: waggle/v1alpha1
name: versions-deleted
question: Do instances go on while versions of their process are deployed and deleted, and leaders die?
cluster: { preset: small, costs: fast, version: generic, partitions: 3, deployments: distributed }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 40s, redeploy: 3s, deleteAfter: 500ms }]
exporters: [{ id: all, type: recorder }]
nemesis: { from: 2s, until: 40s, every: { mean: 6s }, weights: { broker.kill: 1, network.partition: 1 } }
seeds: { demo: 1, ci: 5, nightly: 500 }
