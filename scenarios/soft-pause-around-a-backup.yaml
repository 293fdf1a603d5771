# Question: is nothing missing in a sink that was backed up while exporting was soft-paused, once both are restored?
#
# As operators' guides advise: exporting is soft-paused, the sink is backed up, then the cluster, then exporting resumes.
# In the pause records go on to the sink, but no position moves, so that the backup has none that the sink's lacks.
apiVersion: waggle/v1alpha1
name: soft-pause-around-a-backup
question: Is nothing missing in a sink that was backed up while exporting was soft-paused, once both are restored?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s }
exporters:
  - { id: index, type: recorder, args: { bulk: { size: 50, delay: 2 } } }
steps:
  - { at: 80s, do: softPauseExporting }                               # 1
  - { after: { previous: completed }, do: takeBackup, backup: 1 }     # 2
  - { after: { previous: completed }, do: backupStatus, backup: 1 }   # 3
  - { after: { previous: completed }, do: resumeExporting }           # 4
  - { after: { previous: recovered }, do: restoreBackup, backup: 1 }  # 5, the pause was not part of it
  - { after: { previous: recovered }, do: partitionStatus }           # 6
expect:
  - { that: answer, step: 2, status: 202 }
  - { that: answer, step: 3, status: 200, json: { state: COMPLETED } }
  - { that: answer, step: 5, status: 200 }
  - { that: answer, step: 6, status: 200, json: { '*.exporterPhase': EXPORTING }, min: 3 }
seeds: { demo: 2, ci: 20, nightly: 200 }
