# zbchaos restart broker --role LEADER --partitionId 1, three times
apiVersion: waggle/v1alpha1
name: multiple-leader-restart
question: Does the cluster recover each time when the leader restarts three times?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 2m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: broker.stop, target: { leaderOf: 1 }, for: 15s }
  - { at: 50s, fault: broker.stop, target: { leaderOf: 1 }, for: 15s }
  - { at: 90s, fault: broker.stop, target: { leaderOf: 1 }, for: 15s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 30s }
  - { that: figure, name: processingRecovery, max: 30s }
  - { that: figure, name: exportingRecovery, max: 15s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }
