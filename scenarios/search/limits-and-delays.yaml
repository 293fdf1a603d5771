apiVersion: waggle/v1alpha1
name: limits-and-delays
question: Do both exporters keep to their limits and delays, and repeat the requests that fail?
duration: 120s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, distributionInterval: 5s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 40s, variables: 1KiB, failures: 40%, errors: 20% }
  - { process: one-task, rate: 6/m, from: 70s, until: 120s }
services: [{ id: search, type: search }]
exporters:
  - id: records
    type: elasticsearch
    sink: { service: search }
    args: { requestTimeoutMs: 2000, bulk: { delay: 1s, memoryLimit: 16KiB } }
  - id: webapps
    type: camunda
    sink: { service: search }
    args:
      connect: { socketTimeout: 2000 }
      bulk: { delay: 3s, memoryLimit: 8KiB }
      postExport: { batchSize: 5 }
      history: { waitPeriodBeforeArchiving: 1s, delayBetweenRuns: 1000, maxDelayBetweenRuns: 30000 }
faults:
  - { at: 5s, fault: service.versionConflict, probability: 20%, for: 10s }
  - { at: 17s, fault: service.tooLarge, limit: 6KiB, for: 4s }
  - { at: 25s, fault: broker.stop, target: { leaderOf: 1 }, for: 5s }
  - { at: 25s, fault: service.error, probability: 10%, for: 10s }
expect:
  - { that: service, service: search, figure: archivedInstances, min: 20 }
seeds: { demo: 1, ci: 5, nightly: 200 }
