# Question: do start events follow the latest version of a process, with clients that make mistakes?
apiVersion: waggle/v1alpha1
name: auctions-redeployed
question: Do start events follow the latest version of a process, with clients that make mistakes?
cluster: { preset: small, costs: fast, version: generic,
  partitions: 2, deployments: distributed, distributionInterval: 1s }
anyMoment: off
processes: [{ bpmn: auction.bpmn }]
workload:
  - { process: auction, rate: 1/s, until: 50s, trickle: 4s, redeploy: 18s, mistakes: 30%, errors: 30%, poison: 5% }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 19s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
seeds: { demo: 1, ci: 5, nightly: 200 }
