# Question: may a replica start from an older snapshot when its latest one is corrupt?
#
# A slow backup keeps the first snapshot on the leader's disk. The leader takes a second one, which is then corrupted.
# In the seeds in which the first one stays intact, the replica starts from it.
apiVersion: waggle/v1alpha1
name: reserved-snapshot-replaces-a-corrupt-one
question: May a replica start from an older snapshot when its latest one is corrupt?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, backup: { store: simulated, bandwidth: 32KiB } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 10s, do: takeSnapshot }
  - { at: 12s, do: takeBackup, backup: 1 }
  - { at: 20s, do: takeSnapshot }
faults:
  - { at: 22s, fault: disk.bitRot, target: { leaderOf: 1 }, file: snapshot, bits: 1, for: 5s }
expect:
  - { that: reached, event: broker.restart }
tolerate:
  - { untested: failed-step, step: 2, reason: the backup only has to keep its snapshot on the disk }
seeds: { demo: 4, ci: 20, nightly: 100 }
