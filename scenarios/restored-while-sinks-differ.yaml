# Question: does every exporter continue without a gap when its sink is ahead of, level with or behind the backup?
#
# The first backup is taken and restored while nothing happens: sinks and backup are level. Before the second restore
# one sink has stored what came after the backup, and the other one has been away since before it.
apiVersion: waggle/v1alpha1
name: restored-while-sinks-differ
question: Does every exporter continue without a gap when its sink is ahead of, level with or behind the backup?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, snapshotPeriod: 1m, backup: { store: simulated } }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 70s, failures: 5% }
  - { process: one-task, rate: 5/s, from: 120s, until: 280s, failures: 5% }
exporters:
  - { id: ahead, type: recorder, args: { bulk: { size: 10, delay: 1 } } }
  - { id: behind, type: recorder, args: { bulk: { size: 200, delay: 5 } } }
faults:
  - { at: 190s, fault: sink.down, exporter: behind, for: 70s }
steps:
  - { at: 100s, do: takeBackup, backup: 1 }     # 1
  - { at: 110s, do: restoreBackup, backup: 1 }  # 2
  - { at: 210s, do: takeBackup, backup: 2 }     # 3
  - { at: 240s, do: restoreBackup, backup: 2 }  # 4
expect:
  - { that: reached, event: backup.restored, min: 2 }
  - { that: answer, step: 2, status: 200 }
  - { that: answer, step: 4, status: 200 }
seeds: { demo: 2, ci: 20, nightly: 200 }
