# Question: Does history cleanup keep up with the load?
#
# No. Five instances expire in a second, but cleanup deletes at most 15
# in 5 s. It catches up only after the load has ended.
apiVersion: waggle/v1alpha1
name: rdbms-history-cleanup
question: Does history cleanup keep up with the load?
cluster: { preset: small, costs: fast, version: "8.9", brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 2m }]
exporters:
  - id: rdbms
    type: rdbms
    args:
      history:
        defaultHistoryTTL: 30s
        historyCleanupProcessInstanceBatchSize: 15
        minHistoryCleanupInterval: 5s
        maxHistoryCleanupInterval: 20s
expect: [{ that: service, service: database, figure: deletedRows, min: 2000 }]
seeds: { demo: 1, ci: 10, nightly: 500 }
