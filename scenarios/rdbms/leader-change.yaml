# Question: Does the database get a record twice after a leader change or a lost response?
#
# The new leader delivers records again, and a commit succeeds although its response is lost. The
# position in the database keeps both from being applied twice.
apiVersion: waggle/v1alpha1
name: rdbms-leader-change
question: Does the database get a record twice after a leader change or a lost response?
cluster: { preset: small, costs: fast, version: "8.10", brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters: [{ id: rdbms, type: rdbms }]
faults:
  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
  - { at: 25s, fault: service.answerLoss, probability: 100%, times: 1, for: 5s }
expect:
  - { that: service, service: database, figure: conflicts, min: 1 }
  - { that: service, service: database, figure: storedTwice, max: 0 }
seeds: { demo: 1, ci: 10, nightly: 500 }
