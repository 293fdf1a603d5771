# Each command waits for its own commit, so some timers interrupt the call activity while its instance completes.
apiVersion: waggle/v1alpha1
name: calls-interrupted-as-they-return
question: Does a call activity terminate if it is interrupted while the called instance completes?
cluster: { preset: small, costs: fast, version: generic,
  maxCommandsInBatch: 1, network: { latency: { base: 5ms, jitter: 15ms } } }
anyMoment: off
processes: [{ bpmn: errand.bpmn }]
workload: [{ process: caller, rate: 2/s, until: 20s }]
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }
