# Question: are continuous backups confirmed, listed and deleted completely if the store lists two names at a time?
apiVersion: waggle/v1alpha1
name: continuous-backups-in-pages
question: Are continuous backups confirmed, listed and deleted completely if the store lists two names at a time?
duration: 100s
cluster:
  preset: small
  costs: fast
  version: "8.9"
  logSegmentSize: 64KiB
  backup: { store: simulated, continuous: true, every: 25s, keep: 30s, pageSize: 2 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 100s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 95s, do: listBackups }
expect:
  - { that: answer, step: 1, status: 200, json: { 1: { backupId: 3, state: COMPLETED } } }
seeds: { demo: 1, ci: 5, nightly: 100 }
