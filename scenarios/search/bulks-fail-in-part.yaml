apiVersion: waggle/v1alpha1
name: bulks-fail-in-part
question: Is anything lost when bulks are too large or only some of their items are accepted?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s, trickle: 4s }]
services: [{ id: search, type: search, maxRequestSize: 8KiB }]
exporters:
  - { id: records, type: elasticsearch, args: { bulk: { size: 20 } }, sink: { service: search } }
  - { id: webapps, type: camunda, sink: { service: search } }
faults: [{ at: 2s, fault: service.itemBusy, probability: 5%, for: 25s }]
seeds: { demo: 1, ci: 3, nightly: 100 }
