# Workers poll until a distribution can no longer be retried, which here is after the time to converge.
apiVersion: waggle/v1alpha1
name: bulk-delay-after-the-last-poll
question: Does an exporter have time to flush the records of the last poll?
duration: 390s
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 2, replicationFactor: 1, deployments: distributed }
anyMoment: off
processes: [{ id: order, steps: [{ task: pay, type: payment }] }]
workload: [{ process: order, rate: 2/m, until: 390s, redeploy: 30s }]
exporters: [{ id: records, type: recorder, args: { bulk: { size: 100, delay: 45s } } }]
seeds: { demo: 1, ci: 2, nightly: 20 }
