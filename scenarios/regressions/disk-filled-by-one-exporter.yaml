# Question: what is blamed when a disk fills up because one exporter acknowledges nothing?
#
# The log is kept for that exporter alone, so the disk is not too small: it would be too small for ever. The
# other exporter has everything.
apiVersion: waggle/v1alpha1
name: disk-filled-by-one-exporter
question: What is blamed when a disk fills up because one exporter acknowledges nothing?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 256KiB, disk: { size: 8MiB } }
anyMoment: off
workload: [{ process: one-task, rate: 30/s, until: 3m }]
exporters:
  - { id: prompt, type: recorder }
  - { id: silent, type: faulty, args: { mode: never-acks } }
expect:
  - { that: reached, event: processing.paused, min: 1 }
  - { that: violation, invariant: liveness, exporter: silent, blame: plugin, because: "it acknowledges nothing" }
seeds: { demo: 1, ci: 5, nightly: 50 }
