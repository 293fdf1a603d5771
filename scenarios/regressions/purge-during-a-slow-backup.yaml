apiVersion: waggle/v1alpha1
name: purge-during-a-slow-backup
question: Does a purge wait for a backup whose upload takes longer than the cluster has to converge?
cluster:
  preset: small
  costs: fast
  version: "8.8"
  brokers: 1
  replicationFactor: 1
  snapshotPeriod: 5m
  logSegmentSize: 128KiB
  backup: { store: simulated, bandwidth: 16KiB }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 20s, variables: 15000B }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 21s, do: takeBackup, backup: 1 }
  - { at: 25s, do: purge }
seeds: { demo: 1, ci: 1, nightly: 10 }
