apiVersion: waggle/v1alpha1
name: process-reappears
question: Does a process that is deleted right after its deployment show as active again?
cluster: { preset: small, costs: fast, version: generic, partitions: 3, deployments: distributed }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s, redeploy: 1s, deleteAfter: 100ms, trickle: 4s }]
exporters: [{ id: webapps, type: camunda, args: { bulk: { size: 1 }, quirks: [process-overwritten] } }]
faults: [{ at: 0s, fault: service.busy, probability: 10%, for: 30s }]
expect:
  - { that: violation, invariant: operator-view, blame: plugin, because: "one partition's CREATED comes after another's DELETED" }
seeds: { demo: 1, ci: 3, nightly: 100 }
