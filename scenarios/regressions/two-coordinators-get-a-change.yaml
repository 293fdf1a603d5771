# Question: can two coordinators each accept a change while they are stalled?
#
# A forced removal waits at the paused broker 1. A change of exporters then must not go to broker 0,
# which is still the coordinator, and would accept it later with its outdated topology.
apiVersion: waggle/v1alpha1
name: two-coordinators-get-a-change
question: Can two coordinators each accept a change while they are stalled?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 4, partitions: 1, replicationFactor: 4 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 30s }]
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers?force=true", body: '[1,3]' }
  - { at: 7s, do: disableExporter, exporter: recorder }
faults:
  - { at: 2s, fault: broker.pause, target: { broker: 0 }, for: 20s }
  - { at: 4s, fault: broker.pause, target: { broker: 1 }, for: 8s }
  - { at: 3s, fault: network.partition, between: [[{ broker: 0 }, { broker: 2 }, { broker: 3 }], [{ broker: 1 }]], for: 35s }
seeds: { demo: 1, ci: 2, nightly: 10 }
