# Question: do start events return to the previous version of a process when the latest one is deleted?
apiVersion: waggle/v1alpha1
name: auctions-deleted
question: Do start events return to the previous version of a process when the latest one is deleted?
cluster: { preset: small, costs: fast, version: generic,
  partitions: 2, deployments: distributed, distributionInterval: 1s }
anyMoment: off
processes: [{ bpmn: auction.bpmn }]
workload:
  - { process: auction, rate: 1/s, until: 40s, trickle: 4s, redeploy: 10s, deleteAfter: 3s }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 12s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
seeds: { demo: 1, ci: 5, nightly: 200 }
