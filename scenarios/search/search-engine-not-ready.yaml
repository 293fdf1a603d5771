apiVersion: waggle/v1alpha1
name: search-engine-not-ready
question: Does the Camunda exporter open by itself once its search engine is available?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s, trickle: 4s }]
services: [{ id: search, type: search, flavor: opensearch }]
exporters: [{ id: webapps, type: camunda, sink: { service: search } }]
faults:
  - { at: 0s, fault: service.refused, for: 30s }
  - { at: 1s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
expect:
  - { that: service, service: search, figure: comparedWithLog, min: 10 }
seeds: { demo: 1, ci: 3, nightly: 100 }
