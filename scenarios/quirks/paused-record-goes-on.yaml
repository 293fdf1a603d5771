# Question: does a pause stop the retries of a record that an exporter is failing on?
#
# As documented nothing is attempted any more once the pause was answered: the attempts at 20 s and 22 s are all. In Zeebe
# 8.6 they go on, and the record may be exported in the middle of the pause. One record: the judges allow that.
apiVersion: waggle/v1alpha1
name: paused-record-goes-on
question: Does a pause stop the retries of a record that an exporter is failing on?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [paused-record-goes-on] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 2m }
exporters:
  - { id: fails, type: recorder }
faults:
  - { at: 20s, fault: exporter.error, exporter: fails, for: 60s }
steps:
  - { at: 25s, do: pauseExporting }
  - { at: 90s, do: resumeExporting }
expect:
  - { that: reached, event: exporter.error, min: 6, because: "attempts go on in the pause, every ten seconds in the end" }
seeds: { demo: 1, ci: 5, nightly: 50 }
