# The reader goes back for the copy, but only `fresh` remains to hold the log.
apiVersion: waggle/v1alpha1
name: copy-disabled-during-a-pause
question: Does exporting resume after the log that a disabled copy needed has been compacted?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 50s }]
exporters:
  - { id: source, type: recorder, args: { bulk: { size: 100000, delay: 2m } } }
  - { id: copy, type: recorder }
  - { id: fresh, type: recorder }
steps:
  - { at: 1s, do: disableExporter, exporter: copy }
  - { at: 30s, do: pauseExporting }
  - { at: 32s, do: enableExporter, exporter: copy, initializeFrom: source }
  - { at: 34s, do: disableExporter, exporter: source }
  - { at: 36s, do: disableExporter, exporter: copy }
  - { at: 38s, do: takeSnapshot }
  - { at: 42s, do: resumeExporting }
verify: brief
