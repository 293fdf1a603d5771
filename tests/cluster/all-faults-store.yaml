# Does every fault of the store of backups happen, and have its effect?
apiVersion: waggle/v1alpha1
name: all-faults-store
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 15m, failures: 3% }
exporters:
  - { id: first, type: recorder }
faults:
  - { at: 20s, fault: store.slow, latency: 1s, bandwidth: 64KiB, for: 30s }
  - { at: 80s, fault: store.busy, probability: 50%, for: 30s }
  - { at: 140s, fault: store.away, for: 30s }
  - { at: 200s, fault: store.answerLoss, probability: 50%, for: 30s }
  - { at: 320s, fault: store.brokenUpload, probability: 50%, for: 30s }
  - { at: 380s, fault: store.damage, when: stored, probability: 50%, for: 30s }
  - { at: 440s, fault: store.damage, when: read, probability: 100%, for: 30s }
  - { at: 500s, fault: store.denied, for: 30s }
  - { at: 560s, fault: store.noBucket, for: 30s }
steps:
  - { at: 21s, do: takeBackup, backup: 1 }
  - { at: 81s, do: takeBackup, backup: 2 }
  - { at: 141s, do: takeBackup, backup: 3 }
  - { at: 201s, do: takeBackup, backup: 4 }
  - { at: 321s, do: takeBackup, backup: 5 }
  - { at: 381s, do: takeBackup, backup: 6 }
  - { at: 441s, do: takeBackup, backup: 7 }
  - { at: 501s, do: takeBackup, backup: 8 }
  - { at: 561s, do: takeBackup, backup: 9 }
  - { at: 621s, do: takeBackup, backup: 10 }
