# The second region's search engine is lost, and later replaced by a copy of the first.
apiVersion: waggle/v1alpha1
name: failback
question: Is the second region's search engine complete after a failback?
cluster: { preset: small, costs: fast, version: "8.8", brokers: 4, partitions: 2, replicationFactor: 4 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 100s, failures: 10% }]
services: [{ id: es0, type: search }, { id: es1, type: search }]
exporters:
  - { id: region0, type: camunda, sink: { service: es0 } }
  - { id: region1, type: camunda, sink: { service: es1 } }
faults: [{ at: 15s, fault: service.refused, service: es1, for: 40s }]
steps:
  - { at: 20s, do: disableExporter, exporter: region1 }
  - { at: 60s, do: pauseExporting }
  - { at: 65s, do: copySink, exporter: region1, source: region0 }
  - { at: 70s, do: enableExporter, exporter: region1, initializeFrom: region0 }
  - { at: 80s, do: resumeExporting }
expect:
  - { that: figure, name: missed, max: 0 }
  - { that: figure, name: lost, max: 0 }
verify: brief
seeds: { demo: 1, ci: 10, nightly: 200 }
