# The first activity adds to its own mapping target. The instances of the second complete without waiting.
apiVersion: waggle/v1alpha1
name: tallies
question: Does each item of a multi-instance activity take effect exactly once?
cluster: { preset: small, costs: fast, version: generic, maxCommandsInBatch: 5 }
anyMoment: off
processes: [{ bpmn: tally.bpmn }]
workload: [{ process: tally, rate: 1/s, until: 10s }]
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }
