# The snapshot has no position for `late`, so after the restart it begins at the start of the log.
# A full disk makes the leader compact as far as it may.
apiVersion: waggle/v1alpha1
name: full-disk-while-a-new-exporter-is-behind
question: Does a leader with a full disk keep the entries that a new exporter is still reading?
verify: brief
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  replicationFactor: 1
  logSegmentSize: 64KiB
  disk: { freeSpace: { processing: 0B, replication: 0B } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, variables: 8KiB, until: 50s }]
exporters:
  - { id: early, type: recorder, args: { bulk: { size: 1 } } }
  - { id: late, type: recorder, args: { bulk: { size: 1 } } }
steps:
  - { at: 1s, do: disableExporter, exporter: late }
  - { at: 10s, do: takeSnapshot }
  - { at: 12s, do: enableExporter, exporter: late }
  - { at: 30s, do: takeSnapshot }
faults:
  - { at: 14s, fault: sink.down, exporter: late, for: 36s }
  - { at: 15s, fault: broker.kill, target: { broker: 0 }, for: 1s }
  - { at: 32s, fault: disk.full, target: { broker: 0 }, for: 10s }
expect:
  - { that: reached, event: snapshot.taken, min: 2 }
seeds: { demo: 1, ci: 5, nightly: 50 }
