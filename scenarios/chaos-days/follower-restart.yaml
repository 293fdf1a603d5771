# zbchaos restart broker --role FOLLOWER --partitionId 1, then the same with terminate
apiVersion: waggle/v1alpha1
name: follower-restart
question: Does a partition stay available while a follower restarts or is killed?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 1m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: broker.stop, target: { followerOf: 1 }, for: 10s }
  - { at: 35s, fault: broker.kill, target: { followerOf: 1 }, for: 10s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 0s }
  - { that: figure, name: failedRequests, max: 0 }
  - { that: figure, name: processingRecovery, max: 0s }
  - { that: figure, name: exportingRecovery, max: 0s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }
