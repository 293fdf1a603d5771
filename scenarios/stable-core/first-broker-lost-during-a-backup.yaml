# Broker 0 is the coordinator, leads partition 1, and leaves a backup in progress.
apiVersion: waggle/v1alpha1
name: first-broker-lost-during-a-backup
question: Do backups end and partitions find each other without broker 0?
heal: coreFirst
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  partitions: 2, deployments: distributed, backup: { store: simulated, bandwidth: 128KiB } }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 20s, do: takeBackup, backup: 1 }
faults:
  - { after: { event: backup.started, delay: 500ms }, for: 15s, fault: broker.kill, target: { broker: 0 } }
expect:
  - { that: reached, event: backup.failed, min: 1 }
tolerate:
  - { untested: failed-step, step: 1, reason: its leader is killed during the upload }
seeds: { demo: 1, ci: 10, nightly: 200 }
