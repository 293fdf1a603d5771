# Question: does the operator's last request win when a frozen broker receives several at once?
#
# The broker stands still while it is told to pause, to resume and to pause again. Afterwards it answers
# all three, and has carried out the last one before the first answer is out.
apiVersion: waggle/v1alpha1
name: told-twice-while-standing-still
question: Does the operator's last request win when a frozen broker receives several at once?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 1m }]
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 20s, fault: broker.pause, target: { leaderOf: 1 }, for: 20s }
steps:
  - { at: 21s, do: pauseExporting }
  - { at: 22s, do: resumeExporting }
  - { at: 23s, do: pauseExporting }
  - { at: 24s, do: softPauseExporting }
  - { at: 50s, do: resumeExporting }
expect:
  - { that: reached, event: exporting.paused, min: 1 }
tolerate:
  - { untested: failed-step, reason: the frozen broker confirms no request in time }
seeds: { demo: 1, ci: 10, nightly: 100 }
