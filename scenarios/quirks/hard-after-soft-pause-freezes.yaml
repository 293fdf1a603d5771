# Question: does exporting really resume after a soft pause that became a pause?
#
# In Zeebe 8.6 the exporters keep the flag of the soft pause: records flow again, but no position
# moves, so the log is never cut until somebody soft-pauses and resumes once more or the role changes.
apiVersion: waggle/v1alpha1
name: hard-after-soft-pause-freezes
question: Does exporting really resume after a soft pause that became a pause?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [hard-after-soft-pause-freezes] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 3m }
exporters:
  - { id: recorder, type: recorder }
steps:
  - { at: 20s, do: softPauseExporting }
  - { at: 30s, do: pauseExporting }
  - { at: 40s, do: resumeExporting }
expect:
  - { that: reached, event: exporting.paused, min: 2 }
  - { that: violation, invariant: pause-fidelity, because: "positions stay frozen although the phase says EXPORTING" }
  - { that: violation, invariant: position-progress, because: "acknowledgements do not count" }
  - { that: violation, invariant: retention, because: "nothing is compacted any more" }
  - { that: violation, invariant: liveness, because: "not even when everything is healed" }
