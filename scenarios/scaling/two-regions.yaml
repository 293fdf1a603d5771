# Camunda's procedure for two regions, without its restart of the survivors. Odd brokers are in region 1.
apiVersion: waggle/v1alpha1
name: two-regions
question: Do both regions hold the same documents after a failover and a failback?
cluster: { preset: small, costs: fast, version: "8.8", brokers: 4, partitions: 2, replicationFactor: 4 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 150s, failures: 10% }]
services: [{ id: es0, type: search }, { id: es1, type: search }]
exporters:
  - { id: region0, type: camunda, sink: { service: es0 } }
  - { id: region1, type: camunda, sink: { service: es1 } }
faults: # Region 1 is lost, and deployed again with empty volumes.
  - { at: 20s, fault: broker.wipe, target: { broker: 1 }, for: 60s }
  - { at: 20s, fault: broker.wipe, target: { broker: 3 }, for: 60s }
  - { at: 20s, fault: service.refused, service: es1, for: 60s }
steps:
  # Failover
  - { at: 30s, do: request, request: "PATCH /cluster?force=true", body: '{"brokers":{"remove":[1,3]}}' }
  - { at: 40s, do: disableExporter, exporter: region1 }
  # Failback
  - { at: 90s, do: pauseExporting }
  - { at: 100s, do: copySink, exporter: region1, source: region0 }
  - { at: 110s, do: enableExporter, exporter: region1, initializeFrom: region0 }
  - { at: 120s, do: resumeExporting }
  - { at: 130s, do: request, request: PATCH /cluster, body: '{"brokers":{"add":[1,3]},"partitions":{"replicationFactor":4}}' }
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 7, status: 202 }
verify: brief
seeds: { demo: 1, ci: 10, nightly: 200 }
