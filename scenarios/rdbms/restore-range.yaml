# Question: Can the brokers be restored to match a database dump taken between two backups?
#
# Yes. They start from the last backup before the dump and append the logs of the later ones, which
# another leader took. The exporter then brings the database up to date.
apiVersion: waggle/v1alpha1
name: rdbms-restore-range
question: Can the brokers be restored to match a database dump taken between two backups?
cluster:
  preset: small
  costs: fast
  version: "8.9"
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 64KiB
  backup: { store: simulated, continuous: true, every: 10s }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 70s }]
exporters: [{ id: rdbms, type: rdbms }]
steps:
  - { at: 15s, do: takeSnapshot }
  - { at: 25s, do: dumpSinks }
  - { at: 48s, do: takeSnapshot }
  - { at: 65s, do: restoreBackup, sinks: dump }
faults: [{ at: 32s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]
expect: [{ that: reached, event: backup.restored, min: 1 }]
seeds: { demo: 1, ci: 10, nightly: 500 }
