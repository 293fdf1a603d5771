# Question: does a second command to time out a job leave its next activation alone?
#
# A new leader with a backlog writes such a command before it has processed that of its predecessor.
apiVersion: waggle/v1alpha1
name: time-outs-behind-a-backlog
question: Does a second command to time out a job leave its next activation alone?
cluster: { preset: small, version: generic, brokers: 3, partitions: 1, replicationFactor: 3, costs: production }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 30s, workers: { count: 8, timeout: 2s, slow: 100%, slowBy: 6s } }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: broker.slow, target: all, factor: 100, for: 40s }
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
seeds: { demo: 1, ci: 5, nightly: 200 }
