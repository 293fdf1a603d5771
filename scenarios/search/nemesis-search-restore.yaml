apiVersion: waggle/v1alpha1
name: nemesis-search-restore
question: Are the indices right after restores with and without the search engine, under random faults?
cluster: { preset: small, costs: fast, version: generic,
  partitions: 2, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 110s, failures: 30%, cancels: 10%, variables: 16B, trickle: 4s }]
services:
  - { id: search, type: search }
  - { id: pager, type: receiver }
exporters:
  - { id: records, type: elasticsearch, args: { bulk: { size: 30, delay: 1 }, requestTimeoutMs: 5000 }, sink: { service: search } }
  - id: webapps
    type: camunda
    args: { bulk: { size: 6 }, connect: { socketTimeout: 5000 }, index: { numberOfShards: 2 }, history: { waitPeriodBeforeArchiving: 5s } }
    sink: { service: search }
  - { id: alerts, type: webhook, args: { strategy: until-delivered }, sink: { service: pager } }
steps:
  - { at: 10s, do: takeBackup, backup: 1 }
  - { at: 14s, do: restoreBackup }
  - { at: 70s, do: dumpSinks }
  - { at: 72s, do: takeBackup, backup: 2 }
  - { at: 90s, do: restoreBackup, sinks: dump }
nemesis:
  from: 1s
  until: 110s
  every: { mean: 8s }
  weights:
    { broker.kill: 3, broker.pause: 1, network.partition: 1, service.slow: 2, service.answerLoss: 1, service.error: 1,
      service.itemError: 1, service.partialFailure: 2, service.unevenRefresh: 1, service.restart: 1 }
seeds: { demo: 1, ci: 10, nightly: 5000 }
