# A clean-up's response arrives while a slow commit blocks the director. The commit then leads to a reopen.
apiVersion: waggle/v1alpha1
name: response-from-before-a-reopen
question: Is a reopened exporter spared the timer of a request that it sent before?
duration: 10m
verify: brief
cluster: { preset: small, costs: fast, brokers: 1, replicationFactor: 1, version: "8.10" }
anyMoment: off
workload: [{ process: one-task, rate: 10/m, until: 10m }]
services: [{ id: database, type: database }]
exporters:
  - id: rdbms
    type: rdbms
    sink: { service: database }
    args: { flushInterval: 0s, history: { minHistoryCleanupInterval: 500ms, maxHistoryCleanupInterval: 500ms } }
faults: [{ at: 2s, fault: sink.slow, latency: 2500ms, for: 10m }]
nemesis: { from: 10s, until: 10m, every: { mean: 10s }, weights: { service.answerLoss: 1 } }
seeds: { demo: 1, ci: 3, nightly: 100 }
