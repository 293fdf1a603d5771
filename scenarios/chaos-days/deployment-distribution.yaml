# zbchaos disconnect brokers --one-direction, with the leaders of partitions 1 and 3
apiVersion: waggle/v1alpha1
name: deployment-distribution
question: Do deployments reach a partition whose leader was cut off from that of partition 1?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 3, deployments: distributed }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 1m, redeploy: 5s }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: network.partition, between: [[{ leaderOf: 1 }], [{ leaderOf: 3 }]], direction: firstToSecond, for: 30s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 15s }
  - { that: figure, name: processingRecovery, max: 30s }
  - { that: figure, name: exportingRecovery, max: 15s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }
