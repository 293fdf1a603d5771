# zbchaos disconnect gateway, from the leader of partition 1
apiVersion: waggle/v1alpha1
name: gateway-disconnect
question: How soon do requests succeed again after the clients were cut off from a leader?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 1m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: network.partition, between: [[clients], [{ leaderOf: 1 }]], for: 30s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 0s }
  - { that: figure, name: processingRecoveryAfterEnd, max: 15s }
  - { that: figure, name: exportingRecovery, max: 0s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }
