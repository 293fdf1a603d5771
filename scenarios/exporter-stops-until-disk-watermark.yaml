# Question: does a cluster recover by itself when a stalled exporter fills the disk?
#
# The exporter acknowledges nothing, so nothing is compacted and the disk fills up to the watermark
# of processing. From then on commands are refused; exporting, replication and snapshots go on. When
# the exporter is mended, the log must shrink and commands must be taken again, without a restart.
apiVersion: waggle/v1alpha1
name: exporter-stops-until-disk-watermark
question: Does a cluster recover by itself when a stalled exporter fills the disk?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, disk: { size: 16MiB } }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 25m }
exporters:
  - { id: stuck, type: faulty, args: { mode: never-acks, mendAfter: 20m } }
  - { id: healthy, type: recorder }
expect:
  - { that: reached, event: processing.paused, min: 3 }
  - { that: reached, event: log.compacted }
  - { that: logBytes, per: replica, at: peak, min: 10MiB }
  - { that: logBytes, per: replica, at: end, max: 6MiB }
seeds: { demo: 2, ci: 10, nightly: 200 }
