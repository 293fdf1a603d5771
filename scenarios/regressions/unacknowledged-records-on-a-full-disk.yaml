# The exporter drops its buffer when it is closed. The full disk prevents a new leader, which would deliver those records again.
apiVersion: waggle/v1alpha1
name: unacknowledged-records-on-a-full-disk
question: Who is blamed for unacknowledged records that a full disk keeps from the sink?
duration: 45s
verify: brief
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  partitions: 2
  replicationFactor: 1
  logSegmentSize: 128KiB
  disk: { size: 4MiB, freeSpace: { processing: 0B, replication: 0B } }
anyMoment: off
exporters: [{ id: bad, type: faulty, args: { mode: drops-at-close, bulk: { size: 10, delay: 1s } } }]
workload: [{ process: one-task, rate: 3/s, until: 45s, variables: 15000B }]
tolerate:
  - { invariant: liveness, blame: configuration, reasonId: disks-full, max: 20, reason: the disk is too small }
expect:
  - { that: violation, invariant: export-at-least-once, blame: configuration, because: the disk is too small }
seeds: { demo: 1, ci: 3, nightly: 100 }
