# Question: does a new partition accept requests while checkpoints keep its log busy?
apiVersion: waggle/v1alpha1
name: backups-during-the-identity-setup
question: Does a new partition accept requests while checkpoints keep its log busy?
cluster:
  preset: small
  costs: fast
  version: "8.9"
  network: { latency: { base: 200ms, jitter: 1ms } }
  backup: { store: simulated }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 20s }
exporters:
  - { id: recorder, type: recorder }
steps:
  - { at: 600ms, do: takeBackup, backup: 1 }
  - { at: 1200ms, do: takeBackup, backup: 2 }
  - { at: 1800ms, do: takeBackup, backup: 3 }
  - { at: 2400ms, do: takeBackup, backup: 4 }
  - { at: 3000ms, do: takeBackup, backup: 5 }
  - { at: 3600ms, do: takeBackup, backup: 6 }
  - { at: 4200ms, do: takeBackup, backup: 7 }
  - { at: 4800ms, do: takeBackup, backup: 8 }
  - { at: 5400ms, do: takeBackup, backup: 9 }
  - { at: 6000ms, do: takeBackup, backup: 10 }
  - { at: 6600ms, do: takeBackup, backup: 11 }
  - { at: 7200ms, do: takeBackup, backup: 12 }
  - { at: 7800ms, do: takeBackup, backup: 13 }
  - { at: 8400ms, do: takeBackup, backup: 14 }
  - { at: 9000ms, do: takeBackup, backup: 15 }
  - { at: 9600ms, do: takeBackup, backup: 16 }
  - { at: 10200ms, do: takeBackup, backup: 17 }
  - { at: 10800ms, do: takeBackup, backup: 18 }
  - { at: 11400ms, do: takeBackup, backup: 19 }
  - { at: 12000ms, do: takeBackup, backup: 20 }
  - { at: 12600ms, do: takeBackup, backup: 21 }
  - { at: 13200ms, do: takeBackup, backup: 22 }
  - { at: 13800ms, do: takeBackup, backup: 23 }
  - { at: 14400ms, do: takeBackup, backup: 24 }
  - { at: 15000ms, do: takeBackup, backup: 25 }
  - { at: 15600ms, do: takeBackup, backup: 26 }
  - { at: 16200ms, do: takeBackup, backup: 27 }
  - { at: 16800ms, do: takeBackup, backup: 28 }
  - { at: 17400ms, do: takeBackup, backup: 29 }
  - { at: 18000ms, do: takeBackup, backup: 30 }
seeds: { demo: 1, ci: 2, nightly: 20 }
