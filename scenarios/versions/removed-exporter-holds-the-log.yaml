# Question: what happens from version 8.8 when an exporter is removed from the configuration?
#
# Its position stays and blocks compaction. One exporter is configured again and continues without a gap. The other two
# are disabled and deleted, which releases the log.
apiVersion: waggle/v1alpha1
name: removed-exporter-holds-the-log
question: What happens from version 8.8 when an exporter is removed from the configuration?
cluster: { preset: small, costs: fast,
  version: "8.8", brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 256KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 8m }
exporters:
  - { id: returns, type: recorder }
  - { id: disabled, type: recorder }
  - { id: deleted, type: recorder }
faults:
  - { at: 30s, fault: exporter.unconfigure, exporter: returns, for: 180s }
  - { at: 30s, fault: exporter.unconfigure, exporter: disabled }
  - { at: 30s, fault: exporter.unconfigure, exporter: deleted }
  - { at: 40s, fault: broker.stop, target: { broker: 2 }, for: 5s }
  - { at: 55s, fault: broker.stop, target: { broker: 1 }, for: 5s }
  - { at: 70s, fault: broker.stop, target: { broker: 0 }, for: 5s }
  - { at: 220s, fault: broker.stop, target: { broker: 2 }, for: 5s }
  - { at: 235s, fault: broker.stop, target: { broker: 1 }, for: 5s }
  - { at: 250s, fault: broker.stop, target: { broker: 0 }, for: 5s }
steps:
  - { at: 100s, do: exporterStatus }
  - { at: 110s, do: disableExporter, exporter: disabled }
  - { at: 120s, do: deleteExporter, exporter: deleted }
  - { at: 130s, do: deleteExporter, exporter: disabled }
  - { at: 280s, do: exporterStatus }
expect:
  - { that: answer, step: 1, status: 200, json: { 0: { exporterId: returns, status: CONFIG_NOT_FOUND } } }
  - { that: answer, step: 2, status: 202 }
  - { that: answer, step: 3, status: 202, json: { plannedChanges.0.operation: PARTITION_DELETE_EXPORTER } }
  - { that: answer, step: 4, status: 400, body: CONFIG_NOT_FOUND }
  - { that: answer, step: 5, status: 200,
      json: { 0: { exporterId: returns, status: ENABLED }, 1: { exporterId: disabled, status: DISABLED } }, body: '"DISABLED"}]' }
  - { that: logBytes, per: replica, at: peak, min: 12MiB }
  - { that: logBytes, per: replica, at: end, max: 2MiB }
seeds: { demo: 2, ci: 10, nightly: 200 }
