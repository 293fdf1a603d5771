# A forced removal still waits at the paused broker 1 after the gateway's timeout. If another change
# went to broker 0, each broker would start its own.
apiVersion: waggle/v1alpha1
name: change-behind-a-timed-out-forced-change
question: Is a change rejected while a forced change that has timed out still waits at another broker?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 4, partitions: 1, replicationFactor: 4 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 30s }]
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers?force=true", body: '[1,3]' }
  - { at: 21s, do: request, request: "POST /cluster/brokers?replicationFactor=3", body: '[0,1,2]' }
faults:
  - { at: 2s, fault: broker.pause, target: { broker: 0 }, for: 36s }
  - { at: 4s, fault: broker.pause, target: { broker: 1 }, for: 22s }
  - { at: 3s, fault: network.partition, between: [[{ broker: 0 }, { broker: 2 }, { broker: 3 }], [{ broker: 1 }]], for: 50s }
expect:
  - { that: answer, step: 1, status: 502 }
  - { that: answer, step: 2, status: 409 }
seeds: { demo: 1, ci: 2, nightly: 10 }
