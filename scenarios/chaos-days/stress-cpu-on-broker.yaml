# zbchaos stress broker --cpu
apiVersion: waggle/v1alpha1
name: stress-cpu-on-broker
question: Does a partition stay available while its leader is short of CPU?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 1m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: broker.slow, target: { leaderOf: 1 }, factor: 10, for: 30s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 0s }
  - { that: figure, name: failedRequests, max: 0 }
  - { that: figure, name: processingRecovery, max: 0s }
  - { that: figure, name: exportingRecovery, max: 0s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }
