# zbchaos restart broker --role LEADER --partitionId 1
apiVersion: waggle/v1alpha1
name: leader-restart
question: How soon does the cluster recover when a leader restarts?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 1m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: broker.stop, target: { leaderOf: 1 }, for: 30s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 15s }
  - { that: figure, name: processingRecovery, max: 30s }
  - { that: figure, name: exportingRecovery, max: 15s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }
