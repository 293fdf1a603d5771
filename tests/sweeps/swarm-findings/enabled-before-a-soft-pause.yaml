# A snapshot is copied, an exporter is enabled, exporting is soft-paused, and the snapshot is persisted.
apiVersion: waggle/v1alpha1
writtenFor: 0.11.0
name: swarm-shrunk
cluster: { preset: small, version: "8.9", distributionInterval: 5s, network: { latency: { base: 50ms, jitter: 300ms }, loss: 1%, duplicate: 5% }, costs: fast, deployments: distributed }
workload: [{ process: one-task, rate: 2/s, until: 37s }]
exporters:
  - { id: recorder-1, type: recorder }
  - { id: recorder-2, type: recorder }
faults:
  - { fault: broker.powerLoss, at: 9s, target: { broker: 0 }, for: 3s, budget: keep }
  - { fault: broker.powerLoss, at: 22s, target: { broker: 2 }, for: 3s, budget: keep }
tolerate: [{ invariant: expectation, blame: configuration, reasonId: records-lost, max: 20, reason: "the drawn sinks and operations may lose records by design" }]
maxWork: 10000000
heal: coreFirst
verify: sparse
minimalLoad: true
anyMoment: off
steps:
  - { at: 1s, do: disableExporter, exporter: recorder-1 }
  - { at: 4s, do: pauseExporting }
  - { at: 17s, do: enableExporter, exporter: recorder-1, initializeFrom: recorder-2 }
  - { at: 18s, do: disableExporter, exporter: recorder-2 }
  - { at: 22s, do: enableExporter, exporter: recorder-2, initializeFrom: recorder-1 }
  - { at: 22.001s, do: disableExporter, exporter: recorder-1 }
  - { at: 28s, do: enableExporter, exporter: recorder-1 }
  - { at: 35s, do: takeSnapshot }
  - { at: 36s, do: softPauseExporting }
