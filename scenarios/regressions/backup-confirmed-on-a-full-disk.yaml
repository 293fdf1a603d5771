# Question: may a leader that is short of disk space record that a continuous backup has completed?
#
# It must, because only that record allows it to compact its log.
apiVersion: waggle/v1alpha1
name: backup-confirmed-on-a-full-disk
question: May a leader that is short of disk space record that a continuous backup has completed?
cluster:
  preset: small
  costs: fast
  brokers: 1
  partitions: 1
  replicationFactor: 1
  version: "8.9"
  backup: { store: simulated, bandwidth: 128KiB, continuous: true }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: recorder, type: recorder }]
steps: [{ at: 5s, do: takeBackup }]
faults:
  - { at: 6s, fault: disk.full, target: { broker: 0 }, for: 30s }
expect:
  - { that: reached, event: backup.completed }
seeds: { demo: 1, ci: 5, nightly: 50 }
