# Each fault that any service can have, one after the other: faults_fire.py wants their effects.
apiVersion: waggle/v1alpha1
name: all-faults-services
cluster: { preset: small, costs: fast, version: generic, brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 54s, failures: 50% }]
services: [{ id: events, type: topic }]
exporters: [{ id: alerts, type: webhook, sink: { service: events }, args: { timeout: 200ms } }]
faults:
  - { at: 1s, for: 2s, fault: service.refused }
  - { at: 4s, for: 2s, fault: service.reset, probability: 100% }
  - { at: 7s, for: 2s, fault: service.blackHole }
  - { at: 10s, for: 2s, fault: service.slow }
  - { at: 13s, for: 2s, fault: service.answerLoss, probability: 100% }
  - { at: 16s, for: 2s, fault: service.busy, probability: 100% }
  - { at: 19s, for: 2s, fault: service.tooLarge, limit: 10B }
  - { at: 22s, for: 2s, fault: service.error }
  - { at: 25s, for: 2s, fault: service.denied }
  - { at: 28s, for: 2s, fault: service.truncated, probability: 100% }
  - { at: 31s, for: 2s, fault: service.mappingError }
  - { at: 34s, for: 2s, fault: service.readOnly }
  - { at: 37s, for: 2s, fault: service.restart }
  - { at: 40s, for: 2s, fault: service.restore }
  - { at: 43s, for: 2s, fault: service.redirect }
  - { at: 46s, for: 2s, fault: service.gatewayError }
  - { at: 49s, for: 2s, fault: service.malformed, probability: 100% }
expect:
  - that: violation
    invariant: sink-loss
    blame: sink
    because: it goes back to an old copy
