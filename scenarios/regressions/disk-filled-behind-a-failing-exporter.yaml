# Question: what is blamed when a disk fills up because one exporter fails forever?
#
# It takes no record, so nobody gets any further and nothing may be deleted. A larger disk would fill as well.
apiVersion: waggle/v1alpha1
name: disk-filled-behind-a-failing-exporter
question: What is blamed when a disk fills up because one exporter fails forever?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 256KiB, disk: { size: 8MiB } }
anyMoment: off
workload: [{ process: one-task, rate: 30/s, until: 3m }]
exporters:
  - { id: prompt, type: recorder }
  - { id: stuck, type: faulty, args: { mode: fails } }
expect:
  - { that: reached, event: processing.paused, min: 1 }
  - { that: violation, invariant: liveness, exporter: stuck, blame: plugin, because: "it takes nothing" }
  - { that: violation, invariant: export-at-least-once, exporter: stuck, blame: plugin, because: "it stops the other one" }
seeds: { demo: 1, ci: 5, nightly: 50 }
