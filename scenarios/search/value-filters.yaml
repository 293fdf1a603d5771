apiVersion: waggle/v1alpha1
name: value-filters
question: Do the filters by variable and process ID hold through a failover, and when an upgrade changes them?
cluster: { preset: small, costs: fast, version: "8.9" }
anyMoment: off
processes: [{ bpmn: invoice.bpmn }]
workload:
  - { process: invoice, rate: 1/s, until: 40s }
  - { process: one-task, rate: 1/s, until: 40s, variables: 100B }
services: [{ id: search, type: search }]
exporters:
  - id: records
    type: elasticsearch
    sink: { service: search }
    args:
      index:
        variableNameInclusionStartWith: [customer, items]
        variableNameExclusionEndWith: [Debug]
        variableValueTypeExclusion: [Object]
        bpmnProcessIdExclusion: [one-task]
faults: [{ at: 12s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]
steps: [{ at: 25s, do: upgrade, exporter: records, build: { args: { index: { variableValueTypeInclusion: [Number] } } } }]
seeds: { demo: 1, ci: 3, nightly: 100 }
