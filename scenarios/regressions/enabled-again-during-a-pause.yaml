# The leader is paused in the middle of a record, so it cannot start `copy` and has no position for
# it. The followers start it from their own, older position of `source`, and must keep their logs.
apiVersion: waggle/v1alpha1
name: enabled-again-during-a-pause
question: May followers keep their logs for an exporter that the paused leader has not started yet?
duration: 130s
verify: brief
cluster: { preset: small, costs: fast, version: generic, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 8s }
  - { process: one-task, rate: 1/s, until: 130s }
exporters:
  - { id: source, type: recorder }
  - { id: copy, type: recorder }
faults:
  - { at: 8s, fault: exporter.error, exporter: source, for: 5s }
steps:
  - { at: 11s, do: pauseExporting }
  - { at: 12s, do: disableExporter, exporter: copy }
  - { at: 13s, do: enableExporter, exporter: copy, initializeFrom: source }
  - { at: 129s, do: resumeExporting }
expect:
  - { that: reached, event: exporting.paused, min: 3 }
  - { that: reached, event: exporter.error, min: 1 }
seeds: { demo: 1, ci: 3, nightly: 30 }
