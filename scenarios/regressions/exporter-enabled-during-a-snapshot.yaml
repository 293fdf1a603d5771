# The exporter starts without a position while the snapshot is being stored, and holds the log.
apiVersion: waggle/v1alpha1
name: exporter-enabled-during-a-snapshot
question: May segments remain if an exporter is enabled while the snapshot that covers them is stored?
duration: 35s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 20s, variables: 4KiB }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 2s, do: disableExporter, exporter: recorder }
  - { at: 10s, do: softPauseExporting }
  - { at: 18s, do: enableExporter, exporter: recorder }
  - { at: 18s, do: takeSnapshot }
  - { at: 32s, do: resumeExporting }
seeds: { demo: 1, ci: 5, nightly: 50 }
