# Broker 1 stores a forced removal, and dies before it responds. A change of exporters then must not
# go to the paused broker 0, which would accept it after its own removal.
apiVersion: waggle/v1alpha1
name: forced-change-is-stored-without-a-response
question: Does a change of exporters wait for a broker that died with a forced change?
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
  - { at: 3s, fault: network.partition, between: [[{ broker: 0 }, { broker: 2 }, { broker: 3 }], [{ broker: 1 }]], for: 35s }
  - { at: 4s, fault: disk.slow, target: { broker: 1 }, for: 3s }
  - { at: 5005ms, fault: broker.kill, target: { broker: 1 }, for: 5s }
expect: [{ that: answer, step: 1, status: 502 }]
seeds: { demo: 1, ci: 2, nightly: 10 }
