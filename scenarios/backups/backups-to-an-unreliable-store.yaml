# Question: do backups succeed when their store throttles, loses responses and aborts uploads?
#
# Each call that fails is made again, and one whose answer was lost finds that its object is there already.
apiVersion: waggle/v1alpha1
name: backups-to-an-unreliable-store
question: Do backups succeed when their store throttles, loses responses and aborts uploads?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 5m }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 10s, fault: store.busy, probability: 50%, for: 30s }
  - { at: 70s, fault: store.answerLoss, probability: 50%, for: 30s }
  - { at: 190s, fault: store.brokenUpload, probability: 50%, for: 30s }
steps:
  - { at: 11s, do: takeBackup, backup: 1 }
  - { at: 71s, do: takeBackup, backup: 2 }
  - { at: 191s, do: takeBackup, backup: 3 }
  - { at: 290s, do: backupStatus, backup: 1 }
  - { at: 290s, do: backupStatus, backup: 2 }
  - { at: 290s, do: backupStatus, backup: 3 }
expect:
  - { that: answer, step: 4, status: 200, json: { state: COMPLETED } }
  - { that: answer, step: 5, status: 200, json: { state: COMPLETED } }
  - { that: answer, step: 6, status: 200, json: { state: COMPLETED } }
seeds: { demo: 2, ci: 20, nightly: 200 }
