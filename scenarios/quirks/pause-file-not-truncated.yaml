# Question: does a broker start after a soft pause that became a pause?
#
# Zeebe 8.6 writes PAUSED over SOFT_PAUSED without truncating the file: PAUSEDAUSED. The next start of
# the partition cannot read it and fails. (camunda/camunda#55838)
apiVersion: waggle/v1alpha1
name: pause-file-not-truncated
question: Does a broker start after a soft pause that became a pause?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [pause-file-not-truncated] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 2m }
exporters:
  - { id: recorder, type: recorder }
steps:
  - { at: 10s, do: softPauseExporting }
  - { at: 20s, do: pauseExporting }
  - { at: 50s, do: resumeExporting }
faults:
  - { at: 30s, fault: broker.stop, target: { followerOf: 1 }, for: 10s }
expect:
  - { that: reached, event: partition.failed, min: 1 }
  - { that: violation, invariant: giving-up, because: "its disk did its duty: the replica wrote that file itself" }
  - { that: answer, step: 3, status: 500, because: the replica that cannot start leaves the topology incomplete }
