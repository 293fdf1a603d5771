apiVersion: waggle/v1alpha1
name: shards-fail-and-lag
question: Do the background tasks of the camunda exporter survive shards that fail or refresh late?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 40s, failures: 50%, variables: 16B, trickle: 4s }]
services: [{ id: search, type: search }]
exporters:
  - id: webapps
    type: camunda
    args: { bulk: { size: 10 }, index: { numberOfShards: 3 }, history: { waitPeriodBeforeArchiving: 1s } }
    sink: { service: search }
faults:
  - { at: 2s, for: 40s, fault: service.unevenRefresh, delay: 6s }
  - { at: 15s, for: 20s, fault: service.partialFailure, probability: 2% }
expect:
  - { that: service, service: search, figure: archivedInstances, min: 1 }
seeds: { demo: 1, ci: 5, nightly: 500 }
