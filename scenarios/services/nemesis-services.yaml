# Question: do records reach tables, topics and webhooks under random faults?
#
# Faults of brokers and of services at random, while calls wait for their answers.
apiVersion: waggle/v1alpha1
name: nemesis-services
question: Do records reach tables, topics and webhooks under random faults?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 1m, failures: 20% }]
services:
  - { id: rows, type: table, onConflict: ignore, duplicates: forbidden }
  - { id: events, type: topic, latency: { base: 5ms, jitter: 20ms } }
  - { id: pager, type: receiver, token: letmein }
exporters:
  - { id: sql, type: recorder, sink: { service: rows }, args: { bulk: { size: 50 } } }
  - { id: kafka, type: recorder, sink: { service: events }, args: { bulk: { size: 20 } } }
  - { id: alerts, type: webhook, args: { strategy: until-delivered, token: letmein } }
nemesis:
  until: 1m
  every: { mean: 3s }
  weights:
    { all: 1, broker.kill: 4, service.refused: 2, service.reset: 2, service.blackHole: 3,
      service.slow: 3, service.answerLoss: 4, service.busy: 2, service.tooLarge: 2,
      service.error: 2, service.denied: 2, service.truncated: 2, service.mappingError: 2,
      service.readOnly: 2, service.restart: 2 }
expect:
  - { that: service, service: rows, figure: storedTwice, max: 0 }
seeds: { demo: 1, ci: 10, nightly: 500 }
