apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }, { id: other, type: recorder }]
steps:
  - { at: 10s, do: disableExporter }
  - { at: 10s, do: enableExporter, exporter: nobody }
  - { at: 10s, do: enableExporter, exporter: mine, initializeFrom: mine }
  - { at: 10s, do: disableExporter, exporter: mine, initializeFrom: other }
  - { at: 10s, do: disableExporter, exporter: mine, partition: 1 }
  - { at: 10s, do: takeSnapshot, exporter: mine }
  - { at: 10s, do: enableExporters, exporter: mine }
