apiVersion: waggle/v1alpha1
name: backup
cluster: { brokers: 1, replicationFactor: 1, backup: { store: simulated } }
workload: [{ process: one-task, rate: 6/m }]
exporters: [{ id: archive, type: recorder }]
faults: [{ at: 1s, fault: store.denied, for: 3s }]
steps: [{ at: 2s, do: takeBackup, backup: 1 }]
expect: [{ that: violation, invariant: ack-soundness, because: only a failed run keeps its recording }]
