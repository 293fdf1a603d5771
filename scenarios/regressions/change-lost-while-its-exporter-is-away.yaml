# Question: is a lost exporter change reapplied if no broker has that exporter in its configuration at the time?
#
# Broker 0 accepts it while the others cannot hear it, and loses its disk. Then every broker runs without the exporter,
# and none can say whether it is enabled; when it is back, the operator finds out and asks again.
apiVersion: waggle/v1alpha1
name: change-lost-while-its-exporter-is-away
question: Is a lost exporter change reapplied if no broker has that exporter in its configuration at the time?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 1m }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 200s }
exporters:
  - { id: first, type: recorder }
  - { id: second, type: recorder }
faults:
  - { at: 20s, fault: network.partition, target: { broker: 0 }, for: 8s }
  - { at: 21s, fault: exporter.unconfigure, exporter: second, for: 60s }
  - { at: 24s, fault: broker.wipe, target: { broker: 0 }, for: 2s }
  - { at: 35s, fault: broker.stop, target: { broker: 1 }, for: 2s }
  - { at: 45s, fault: broker.stop, target: { broker: 2 }, for: 2s }
  - { at: 90s, fault: broker.stop, target: { broker: 0 }, for: 2s }
  - { at: 100s, fault: broker.stop, target: { broker: 1 }, for: 2s }
  - { at: 110s, fault: broker.stop, target: { broker: 2 }, for: 2s }
steps:
  - { at: 10s, do: request, request: "POST /exporters/second/disable" }
  - { at: 22s, do: request, request: "POST /exporters/second/enable" }
  - { at: 180s, do: request, request: "GET /exporters" }
expect:
  - { that: answer, step: 2, status: 202 }
  - { that: answer, step: 3, json: { 1: { exporterId: second, status: ENABLED } } }
seeds: { demo: 1, ci: 5, nightly: 50 }
