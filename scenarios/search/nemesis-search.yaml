apiVersion: waggle/v1alpha1
name: nemesis-search
question: Do all three exporters survive every sink fault that does not destroy stored records?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
# Without service.restore, service.expire and service.rollover, which lose or double records whoever exports.
workload: [{ process: one-task, rate: 1/s, until: 30s, failures: 30%, cancels: 10%, variables: 16B, trickle: 4s }]
services:
  - { id: search, type: search }
  - { id: pager, type: receiver }
exporters:
  - id: records
    type: elasticsearch
    args: { bulk: { size: 30, delay: 1 }, requestTimeoutMs: 5000, index: { indexSuffixDatePattern: yyyy-MM-dd-HH-mm } }
    sink: { service: search }
  - id: webapps
    type: camunda
    args: { bulk: { size: 6 }, connect: { socketTimeout: 5000 }, history: { waitPeriodBeforeArchiving: 1s, delayBetweenRuns: 6000 } }
    sink: { service: search }
  - { id: alerts, type: webhook, args: { strategy: until-delivered }, sink: { service: pager } }
nemesis:
  from: 1s
  until: 35s
  every: { mean: 3s }
  weights:
    { broker.kill: 5, broker.pause: 2, network.partition: 3, service.refused: 1, service.reset: 1,
      service.blackHole: 1, service.slow: 3, service.answerLoss: 2, service.busy: 1, service.tooLarge: 1,
      service.error: 1, service.denied: 1, service.truncated: 1, service.itemBusy: 1, service.itemError: 1,
      service.mappingError: 1, service.readOnly: 1, service.noAutoCreate: 1, service.documentMissing: 1,
      service.versionConflict: 1, service.templateRefused: 1, service.notAcknowledged: 1,
      service.lateRefresh: 1, service.restart: 1, service.templateLoss: 1, service.partialFailure: 2,
      service.unevenRefresh: 1 }
seeds: { demo: 1, ci: 10, nightly: 10000 }
