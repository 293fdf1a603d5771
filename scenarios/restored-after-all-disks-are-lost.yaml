# Question: does a cluster that lost all its disks continue from its backup, with all later records discarded?
#
# A backup is taken while clients work. A minute later all disks are replaced by empty ones, each broker's replicas
# are restored, and clients go on.
apiVersion: waggle/v1alpha1
name: restored-after-all-disks-are-lost
question: Does a cluster that lost all its disks continue from its backup, with all later records discarded?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
workload:
  - { process: order, rate: 4/s, until: 280s, messages: { ttl: 40s, early: 30% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
steps:
  - { at: 100s, do: takeBackup, backup: 7 }     # 1
  - { at: 170s, do: restoreBackup, backup: 9 }  # 2, there is none: the brokers start on their old disks
  - { at: 180s, do: restoreBackup, backup: 7 }  # 3
  - { at: 220s, do: takeBackup, backup: 8 }     # 4
  - { at: 260s, do: backupStatus, backup: 8 }   # 5
expect:
  - { that: reached, event: backup.restored, min: 1 }
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 500, body: there is no backup 9 }
  - { that: answer, step: 3, status: 200, body: Successfully restored }
  - { that: answer, step: 4, status: 202 }
  - { that: answer, step: 5, status: 200, json: { state: COMPLETED } }
seeds: { demo: 2, ci: 20, nightly: 200 }
