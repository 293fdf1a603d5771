# The leader copies its state while no exporter is enabled, and then waits for a commit. Meanwhile
# the exporter starts, gets no position because of the soft pause, and holds the log.
apiVersion: waggle/v1alpha1
name: exporter-enabled-as-a-snapshot-waits
question: May a segment remain for an exporter that is enabled while a snapshot is being taken?
cluster: { preset: small, costs: fast, version: generic,
  logSegmentSize: 64KiB, network: { latency: { base: 200ms, jitter: 0s } } }
anyMoment: off
verify: brief
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters: [{ id: records, type: recorder, args: { bulk: { size: 1000, delay: 5s } } }]
steps:
  - { at: 8s, do: takeSnapshot }
  - { at: 9s, do: softPauseExporting }
  - { at: 10s, do: disableExporter, exporter: records }
  - { at: 20s, do: takeSnapshot }
  - { at: 20.1s, do: enableExporter, exporter: records }
seeds: { demo: 1, ci: 2, nightly: 10 }
