# A forced removal still waits at the paused broker 1 after the gateway's timeout. A change of exporters
# then must not go to broker 0, which would accept it later with its outdated topology.
apiVersion: waggle/v1alpha1
name: forced-change-outlasts-its-timeout
question: Does a change of exporters wait for a forced change that has timed out at a paused broker?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 4, partitions: 1, replicationFactor: 4 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 30s }]
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers?force=true", body: '[1,3]' }
  - { at: 21s, do: disableExporter, exporter: recorder }
faults:
  - { at: 2s, fault: broker.pause, target: { broker: 0 }, for: 36s }
  - { at: 4s, fault: broker.pause, target: { broker: 1 }, for: 22s }
  - { at: 3s, fault: network.partition, between: [[{ broker: 0 }, { broker: 2 }, { broker: 3 }], [{ broker: 1 }]], for: 50s }
expect:
  - { that: answer, step: 1, status: 502 }
seeds: { demo: 1, ci: 2, nightly: 10 }
