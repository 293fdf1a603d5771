# Question: is a forced change rejected while the coordinator has an unanswered request?
#
# A change of exporters waits at the paused broker 0. If broker 1 accepted a forced removal
# meanwhile, broker 0 would accept that change later with its outdated topology.
apiVersion: waggle/v1alpha1
name: forced-change-behind-a-waiting-request
question: Is a forced change rejected while the coordinator has an unanswered request?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 4, partitions: 1, replicationFactor: 4 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 30s }]
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers?force=true", body: '[1,3]' }
  - { at: 3s, do: disableExporter, exporter: recorder }
faults:
  - { at: 2s, fault: broker.pause, target: { broker: 0 }, for: 20s }
  - { at: 4s, fault: broker.pause, target: { broker: 1 }, for: 8s }
  - { at: 3s, fault: network.partition, between: [[{ broker: 0 }, { broker: 2 }, { broker: 3 }], [{ broker: 1 }]], for: 35s }
expect: [{ that: answer, step: 1, status: 409 }]
seeds: { demo: 1, ci: 2, nightly: 10 }
