# Question: is a restore rejected if its range begins before a partition was added?
#
# The dump of the database needs backup 1, which partition 1 took while it was alone. The new
# partition has caught up on that backup, so it looks complete.
apiVersion: waggle/v1alpha1
name: range-across-added-partitions
question: Is a restore rejected if its range begins before a partition was added?
verify: brief
cluster: { preset: small, costs: fast,
  brokers: 1, partitions: 1, replicationFactor: 1, version: "8.10", backup: { store: simulated }, deployments: distributed }
anyMoment: off
services: [{ id: database, type: database }]
exporters: [{ id: rdbms, type: rdbms, sink: { service: database } }]
workload: [{ process: one-task, rate: 2/s, until: 20s, redeploy: 7s }]
steps:
  - { at: 2s, do: takeBackup, backup: 1 }
  - { at: 4s, do: request, request: PATCH /cluster, body: '{"partitions":{"count":2}}' }
  - { at: 15s, do: dumpSinks }
  - { at: 17s, do: takeBackup, backup: 2 }
  - { at: 22s, do: restoreBackup, sinks: dump }
expect: [{ that: answer, step: 5, status: 500, body: the number of partitions changed }]
seeds: { demo: 1, ci: 2, nightly: 10 }
