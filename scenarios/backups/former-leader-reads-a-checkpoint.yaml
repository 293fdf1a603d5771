# Question: can the cluster take backups after a former leader has interfered with one?
#
# Broker 0 loses its leadership while its exporter thread is stalled, so its services cannot close, and its stream
# processor reads the next leader's checkpoint. Both brokers then take that backup, which may fail.
apiVersion: waggle/v1alpha1
name: former-leader-reads-a-checkpoint
question: Can the cluster take backups after a former leader has interfered with one?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 256KiB, backup: { store: simulated, bandwidth: 32KiB } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 50s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 2s, fault: network.partition, target: { broker: 0 }, for: 10s }
  - { at: 2s, fault: broker.threadStall, target: { broker: 0 }, thread: exporter, for: 15s }
steps:
  - { at: 15s, do: takeBackup, backup: 1 }
  - { at: 30s, do: takeBackup, backup: 2 }
  - { at: 50s, do: backupStatus, backup: 2 }
expect:
  - { that: answer, step: 3, status: 200, json: { state: COMPLETED } }
seeds: { demo: 2, ci: 20, nightly: 200 }
