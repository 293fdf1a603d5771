apiVersion: waggle/v1alpha1
name: search-engine-from-an-old-copy
question: What is permanently missing after the search engine is restored without the cluster?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s, trickle: 4s }]
exporters: [{ id: records, type: elasticsearch }, { id: webapps, type: camunda }]
faults: [{ at: 10s, fault: service.restore, for: 15s }]
expect:
  - { that: violation, invariant: sink-loss, blame: sink, because: "the exporters' positions are past what it has lost" }
  - { that: violation, invariant: operator-view, blame: sink, because: "the instances of that time are gone" }
seeds: { demo: 1, ci: 3, nightly: 100 }
