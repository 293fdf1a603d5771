apiVersion: waggle/v1alpha1
name: nemesis-failback
question: Do both search exporters continue correctly on a copy of another search engine, under random faults?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 2, snapshotPeriod: 1m }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 90s, failures: 30%, cancels: 10%, variables: 16B, trickle: 4s }]
services: [{ id: es0, type: search }, { id: es1, type: search }]
exporters:
  - { id: webapps0, type: camunda, args: { history: { waitPeriodBeforeArchiving: 5s } }, sink: { service: es0 } }
  - { id: webapps1, type: camunda, args: { history: { waitPeriodBeforeArchiving: 5s } }, sink: { service: es1 } }
  - { id: records0, type: elasticsearch, sink: { service: es0 } }
  - { id: records1, type: elasticsearch, sink: { service: es1 } }
steps:
  - { at: 8s, do: disableExporter, exporter: webapps1 }
  - { at: 12s, do: disableExporter, exporter: records1 }
  - { at: 45s, do: pauseExporting }
  - { at: 50s, do: copySink, exporter: webapps1, source: webapps0 }
  - { at: 52s, do: enableExporter, exporter: webapps1, initializeFrom: webapps0 }
  - { at: 56s, do: enableExporter, exporter: records1, initializeFrom: records0 }
  - { at: 65s, do: resumeExporting }
nemesis:
  from: 25s
  until: 90s
  every: { mean: 10s }
  weights:
    { broker.kill: 3, broker.pause: 1, network.partition: 1, service.slow: 2, service.answerLoss: 1, service.error: 1,
      service.itemError: 1, service.restart: 1 }
seeds: { demo: 5, ci: 10, nightly: 1000 }
