# A ban leaves the scope that would catch a job's error terminating for good, so the error is rejected every time.
apiVersion: waggle/v1alpha1
name: error-for-a-banned-catcher
question: Does a worker complete a job whose error is rejected again and again?
cluster: { preset: small, costs: fast, version: generic, maxCommandsInBatch: 1 }
anyMoment: off
processes: [{ bpmn: guarded.bpmn, answers: [{ for: work, error: FAILURE, after: 2s }] }]
workload: [{ process: guarded, rate: 3/s, until: 20s }]
exporters: [{ id: recorder, type: recorder }]
nemesis: { from: 2s, until: 20s, every: { mean: 1s }, weights: { processing.error: 1 } }
seeds: { demo: 1, ci: 5, nightly: 50 }
