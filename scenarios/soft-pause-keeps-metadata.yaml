# Question: do exporters keep their positions and metadata over a soft pause?
#
# `counts` stores metadata during the pause, and a snapshot follows the resume at once, so it has what the resume
# stored. `late` has acknowledged nothing when exporting resumes.
apiVersion: waggle/v1alpha1
name: soft-pause-keeps-metadata
question: Do exporters keep their positions and metadata over a soft pause?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 15s }
exporters:
  - { id: counts, type: faulty, args: { mode: metadata, bytes: 16, bulk: { size: 1 } } }
  - { id: late, type: recorder, args: { bulk: { size: 100000, delay: 40 } } }
steps:
  - { at: 5s, do: softPauseExporting }
  - { at: 20s, do: resumeExporting }
  - { at: 20010ms, do: takeSnapshot }
faults:
  - { at: 45s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s, idleCluster: true }
expect:
  - { that: reached, event: exporting.paused, min: 1 }
seeds: { demo: 1, ci: 5, nightly: 50 }
