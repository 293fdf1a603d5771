# Question: do all invariants hold when scheduled backups are taken, deleted and restored under random faults?
#
# Some backups fail or come late, and what is old goes. The first restore takes the sinks back as well, to a dump; the
# second one takes the newest backup that the faults have left.
apiVersion: waggle/v1alpha1
name: nemesis-scheduled-backups
question: Do all invariants hold when scheduled backups are taken, deleted and restored under random faults?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 128KiB
  snapshotPeriod: 1m
  distributionInterval: 5s
  backup: { store: simulated, every: 15s, keep: 45s }
anyMoment: off
workload:
  - { process: one-task, rate: 60/m, until: 190s, failures: 5% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 5s
  until: 190s
  every: { mean: 8s }
  strength: wide
  weights: { all: 1 }
steps:
  - { at: 65s, do: softPauseExporting }
  - { at: 70s, do: dumpSinks }
  - { at: 90s, do: resumeExporting }
  - { at: 110s, do: restoreBackup, sinks: dump }
  - { at: 160s, do: restoreBackup }
seeds: { demo: 2, ci: 50, nightly: 5000 }
