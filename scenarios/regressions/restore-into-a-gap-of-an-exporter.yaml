# Question: are records that an exporter first receives after a restore known to operator-view?
#
# The exporter is disabled, and misses records that are then compacted. A restore brings some of
# them back, so it writes their documents although it had already received later records.
apiVersion: waggle/v1alpha1
name: restore-into-a-gap-of-an-exporter
question: Are records that an exporter first receives after a restore known to operator-view?
verify: brief
cluster: { preset: small, costs: fast,
  brokers: 1, partitions: 1, replicationFactor: 1, version: "8.9", logSegmentSize: 64KiB, backup: { store: simulated } }
anyMoment: off
services: [{ id: search, type: search }]
exporters: [{ id: camunda, type: camunda, sink: { service: search } }]
workload: [{ process: one-task, rate: 3/s, until: 25s }]
steps:
  - { at: 2s, do: disableExporter, exporter: camunda }
  - { at: 4s, do: dumpSinks }
  - { at: 5s, do: takeBackup, backup: 1 }
  - { at: 20s, do: takeSnapshot }
  - { at: 22s, do: enableExporter, exporter: camunda }
  - { at: 30s, do: restoreBackup, backup: 1, sinks: dump }
seeds: { demo: 1, ci: 2, nightly: 10 }
