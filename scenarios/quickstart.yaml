# Question: does every record reach the exporter if the leader is killed once?
apiVersion: waggle/v1alpha1
name: quickstart
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 20/s, until: 2m }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 50s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
