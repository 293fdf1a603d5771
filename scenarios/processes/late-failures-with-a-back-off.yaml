# Slow workers fail jobs that have timed out and are available again.
apiVersion: waggle/v1alpha1
name: late-failures-with-a-back-off
question: Does a back-off also hold for a job that no worker has when it is failed?
cluster: { preset: small, costs: fast, version: generic, network: { latency: { base: 50ms, jitter: 300ms } } }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 20s, failures: 50%, retryBackoff: 1s, workers: { timeout: 1s } }
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }
