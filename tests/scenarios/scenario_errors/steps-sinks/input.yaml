apiVersion: waggle/v1alpha1
name: x
cluster: { backup: { store: simulated } }
workload: [{ process: one-task, rate: 20/s, until: 1m }]
steps:
  - { at: 30s, do: dumpSinks, backup: 7 }
  - { at: 40s, do: takeBackup, backup: 7, sinks: dump }
