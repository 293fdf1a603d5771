# Question: is what was written in a pause exported when the pause becomes a soft one?
#
# Exporting is paused until the disks are so full that nothing is written any more, and then paused softly. As documented
# the leader exports all that has piled up, and as positions do not move in a soft pause the next one does so again. In
# Zeebe 8.6 it lies there until somebody writes, and here nobody can.
apiVersion: waggle/v1alpha1
name: soft-after-hard-pause-stalls
question: Is what was written in a pause exported when the pause becomes a soft one?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, disk: { size: 16MiB }, quirks: [soft-after-hard-pause-stalls] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 10m }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 8m, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
steps:
  - { at: 10s, do: pauseExporting }
  - { at: 7m, do: softPauseExporting }
  - { at: 9m, do: resumeExporting }
expect:
  - { that: reached, event: processing.paused, min: 3 }
  - { that: reached, event: exporting.paused, min: 2 }
  - { that: duplicates.ratio, max: 1%, because: "the leader before the failover exported nothing of it" }
seeds: { demo: 1, ci: 5, nightly: 50 }
