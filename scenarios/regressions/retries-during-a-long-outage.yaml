# Question: does the work of a run stay bounded while a partition has no leader for minutes?
#
# Messages and job completions wait for a leader. If either kind were retried every 100 ms
# throughout, the run would exceed its `maxWork`.
apiVersion: waggle/v1alpha1
name: retries-during-a-long-outage
question: Does the work of a run stay bounded while a partition has no leader for minutes?
verify: brief
maxWork: 300000
cluster: { preset: small, costs: fast, version: generic, brokers: 2, partitions: 1, replicationFactor: 2 }
anyMoment: off
processes: [{ id: order, steps: [{ message: paid, key: ticket }] }]
workload:
  - { process: one-task, rate: 20/s, until: 1s, workers: { slow: 100%, slowBy: 3s } }
  - { process: order, rate: 20/s, from: 2s, until: 3s }
faults: [{ at: 2s, fault: network.partition, target: { broker: 1 }, for: 10m }]
seeds: { demo: 1, ci: 2, nightly: 10 }
