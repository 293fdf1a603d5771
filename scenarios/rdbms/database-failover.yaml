# Question: Are records lost when the database fails over to a replica that is 40 s behind?
#
# No: acknowledgements wait for the replicas, so the log still has the records, and the exporter
# asks for them again. Without `asyncReplication`, the log is compacted and they are lost.
apiVersion: waggle/v1alpha1
name: rdbms-database-failover
question: Are records lost when the database fails over to a replica that is 40 s behind?
cluster:
  { preset: small, costs: fast, version: "8.10", brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 100s }]
services: [{ id: database, type: database, replicationLag: 40s }]
exporters: [{ id: rdbms, type: rdbms, args: { asyncReplication: { enabled: true } } }]
steps: [{ at: 70s, do: takeSnapshot }]
faults:
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
  - { at: 75s, fault: service.restart, for: 5s }
expect: [{ that: service, service: database, figure: lost, max: 0 }]
seeds: { demo: 1, ci: 10, nightly: 500 }
