# A copy of a lagging exporter makes the reader go back. Meanwhile a third exporter is enabled during
# a soft pause: it starts after the furthest record that was read, although its position is frozen.
apiVersion: waggle/v1alpha1
name: enabled-during-a-soft-paused-reread
question: Does an exporter that is enabled during a soft pause get a stream without a gap?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
verify: brief
workload: [{ process: one-task, rate: 2/s, until: 40s }]
exporters:
  - { id: source, type: recorder, args: { bulk: { size: 10000, delay: 60s } } }
  - { id: copy, type: recorder, sink: { latency: 20ms } }
  - { id: late, type: recorder, args: { bulk: { size: 10, delay: 1s } } }
steps:
  - { at: 1s, do: disableExporter, exporter: copy }
  - { at: 2s, do: disableExporter, exporter: late }
  - { at: 20s, do: enableExporter, exporter: copy, initializeFrom: source }
  - { at: 21s, do: softPauseExporting }
  - { at: 22s, do: enableExporter, exporter: late }
  - { at: 27s, do: resumeExporting }
faults:
  - { at: 24s, fault: exporter.error, exporter: late, for: 5s }
tolerate:
  - { untested: idle-fault, fault: 1, reason: it fails only the calls that come before the reader has caught up }
seeds: { demo: 1, ci: 5, nightly: 50 }
