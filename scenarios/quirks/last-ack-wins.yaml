# Question: which acknowledgement counts when exporting resumes after a soft pause?
#
# The exporter acknowledges its last record and then an older one. As documented only higher
# positions count; Zeebe 8.6 remembers the last call. The position then falls behind, and records that
# the exporter does not take never move it on, because something seems to be in flight.
apiVersion: waggle/v1alpha1
name: last-ack-wins
question: Which acknowledgement counts when exporting resumes after a soft pause?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [last-ack-wins] }
anyMoment: off
duration: 100s
workload:
  - { process: one-task, rate: 10/s, until: 40s }
exporters:
  - { id: backwards, type: faulty, args: { mode: acks-backwards, filter: { valueTypes: [PROCESS_INSTANCE] } } }
steps:
  - { at: 20s, do: softPauseExporting }
  - { at: 60s, do: resumeExporting }
expect:
  - { that: violation, invariant: pause-fidelity, because: "the last acknowledgement is remembered, not the highest" }
  - { that: violation, invariant: position-progress, because: "records that are not for it never move the position on" }
