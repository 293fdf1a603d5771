# Question: is a position that advances over filtered records distinguished from an acknowledgement?
#
# While exporting is soft paused an exporter's position stands still, also past records that its filter
# refuses. When it is resumed the position moves at once, and nobody has acknowledged anything.
apiVersion: waggle/v1alpha1
name: skipped-while-soft-paused
question: Is a position that advances over filtered records distinguished from an acknowledgement?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 1m }]
exporters:
  - { id: incidents, type: recorder, args: { filter: { recordTypes: [EVENT], valueTypes: [INCIDENT] } } }
steps:
  - { at: 20s, do: softPauseExporting }
  - { at: 40s, do: resumeExporting }
expect:
  - { that: reached, event: exporting.paused, min: 1 }
tolerate:
  - { untested: idle-exporter, exporter: incidents, reason: its position must advance over filtered records alone }
seeds: { demo: 1, ci: 10, nightly: 100 }
