# Question: does a new leader write the identity records again if the log contains nothing else?
#
# Both partitions lose their leader before the first client arrives. The records are written once.
apiVersion: waggle/v1alpha1
name: failover-after-the-identity-setup
question: Does a new leader write the identity records again if the log contains nothing else?
cluster: { preset: small, costs: fast, version: "8.8", brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, from: 40s, until: 50s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 0s, fault: broker.kill, target: { leaderOf: 2 }, for: 5s }
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
seeds: { demo: 1, ci: 5, nightly: 50 }
