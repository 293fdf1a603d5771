# Question: what is blamed when a disk fills up because one exporter can never open?
#
# The director starts anew every 10 s. Each start tells the positions again, which was taken for progress.
apiVersion: waggle/v1alpha1
name: disk-filled-behind-a-closed-door
question: What is blamed when a disk fills up because one exporter can never open?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 256KiB, disk: { size: 8MiB } }
anyMoment: off
workload: [{ process: one-task, rate: 30/s, until: 3m }]
exporters:
  - { id: prompt, type: recorder }
  - { id: shut, type: faulty, args: { mode: open-fails, mendAfter: 10h } }
expect:
  - { that: reached, event: processing.paused, min: 1 }
  - { that: violation, invariant: liveness, exporter: shut, blame: plugin, because: "nobody gets a record before all are open" }
  - { that: violation, invariant: export-at-least-once, exporter: shut, blame: plugin, because: "the other one gets nothing either" }
seeds: { demo: 1, ci: 5, nightly: 50 }
