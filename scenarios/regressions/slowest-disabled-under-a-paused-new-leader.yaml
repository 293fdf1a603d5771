# The new leader's reader starts at the position of `slow`, which then stops holding the log.
apiVersion: waggle/v1alpha1
name: slowest-disabled-under-a-paused-new-leader
question: Does a restarted leader resume exporting after the log that a disabled exporter needed has been compacted?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 50s }]
exporters:
  - { id: slow, type: recorder, args: { bulk: { size: 100000, delay: 2m } } }
  - { id: quick, type: recorder }
faults: [{ fault: broker.kill, at: 26s, for: 1s, target: { broker: 0 } }]
steps:
  - { at: 20s, do: pauseExporting }
  - { at: 22s, do: takeSnapshot }
  - { at: 36s, do: disableExporter, exporter: slow }
  - { at: 38s, do: takeSnapshot }
  - { at: 42s, do: resumeExporting }
verify: brief
