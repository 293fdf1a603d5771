apiVersion: waggle/v1alpha1
name: arguments-change-in-upgrades
question: Do the indices follow the exporters' arguments when upgrades change the version, retention and shards?
duration: 150s
cluster: { preset: small, costs: fast, brokers: 3, partitions: 2, version: "8.7" }
anyMoment: off
workload: [{ process: one-task, rate: 20/m, until: 150s, variables: 100B, mistakes: 100%, failures: 30%, retryBackoff: 3s }]
services: [{ id: search, type: search, indexPrefix: zeebe-record }]
exporters:
  - id: records
    type: elasticsearch
    sink: { service: search }
    args: { bulk: { size: 20, delay: 5s }, index: { rejection: true } }
  - id: webapps
    type: camunda
    sink: { service: search }
    args:
      bulk: { size: 10 }
      index: { prefix: zeebe-record, variableSizeThreshold: 16 }
      history: { waitPeriodBeforeArchiving: 1s, rolloverInterval: 1m, retention: { enabled: true, minimumAge: 1h } }
steps:
  - at: 20s
    do: upgrade
    exporter: records
    build:
      args:
        bulk: { size: 20, delay: 5s }
        index: { rejection: true, numberOfShards: 2 }
        retention: { enabled: true, minimumAge: 1h }
  - { at: 60s, do: upgrade, version: "8.8" }
  - at: 100s
    do: upgrade
    exporter: webapps
    build:
      args:
        bulk: { size: 10 }
        index: { prefix: zeebe-record, variableSizeThreshold: 16, numberOfReplicas: 1 }
        history: { waitPeriodBeforeArchiving: 1s, rolloverInterval: 1m }
expect:
  - { that: answer, step: 3, status: 200 }
  - { that: service, service: search, figure: archivedInstances, min: 10 }
seeds: { demo: 1, ci: 5, nightly: 200 }
