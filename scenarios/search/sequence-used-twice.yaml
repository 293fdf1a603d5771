apiVersion: waggle/v1alpha1
name: sequence-used-twice
question: What do importers miss when the scheduled flush completes a flush that failed?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s, trickle: 4s }]
exporters: [{ id: records, type: elasticsearch, args: { bulk: { size: 5, delay: 1 }, quirks: [counter-after-flush] } }]
faults: [{ at: 2s, fault: service.busy, probability: 20%, for: 30s }]
expect:
  - { that: violation, invariant: record-sequence, blame: plugin, because: "the position moves on without the counter" }
seeds: { demo: 1, ci: 3, nightly: 100 }
