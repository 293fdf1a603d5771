# Question: does one signal reach every instance that waits for it?
#
# Nobody bids, so the first auction that expires closes all others with its signal.
apiVersion: waggle/v1alpha1
name: auctions-closed-together
question: Does one signal reach every instance that waits for it?
cluster: { preset: small, costs: fast, version: generic, partitions: 2 }
anyMoment: off
processes:
  - bpmn: auction.bpmn
    answers: [{ for: closing, never: true }, { for: bid, never: true }]
workload: [{ process: auction, rate: 2/s, until: 20s }]
exporters: [{ id: recorder, type: recorder }]
faults: [{ at: 9s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]
seeds: { demo: 1, ci: 5, nightly: 200 }
