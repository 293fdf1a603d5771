# Question: does a run wait for rolling upgrades that take longer than the limit for convergence?
#
# Each broker with the only replica of a partition is down for 10 s, so four upgrades of nine brokers
# take six minutes. The tenth broker has no replica and must stop at once.
apiVersion: waggle/v1alpha1
name: upgrades-outlast-the-faults
question: Does a run wait for rolling upgrades that take longer than the limit for convergence?
duration: 10s
verify: brief
cluster: { preset: small, costs: fast, brokers: 10, partitions: 9, replicationFactor: 1, version: "8.6" }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 5s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 6s, do: upgrade, version: "8.7" }
  - { at: 7s, do: upgrade, version: "8.8" }
  - { at: 8s, do: upgrade, version: "8.9" }
  - { at: 9s, do: upgrade, version: "8.10" }
seeds: { demo: 1, ci: 2, nightly: 10 }
