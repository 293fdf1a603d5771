# Broker 4 has no replica of partition 1, so it sends the exporters' settings from partition 2. If two actors of broker 1
# handled them, one could announce a change that the other has not synced yet, and the power loss would undo it.
apiVersion: waggle/v1alpha1
name: settings-sent-before-sync
question: Does a broker announce its part of an exporter change only after storing it?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 5, partitions: 2, replicationFactor: 4, disk: { sync: 5ms } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 45s }]
exporters: [{ id: first, type: recorder }]
steps:
  - { at: 2s, do: disableExporter, exporter: first }
  - { at: 9s, do: enableExporter, exporter: first }
  - { at: 30s, do: exporterStatus }
faults:
  - { at: 8s, fault: broker.threadStall, target: { broker: 1 }, thread: partition, for: 12s }
  - { at: 20001ms, fault: broker.powerLoss, target: { broker: 1 }, for: 5s }
  - { at: 21s, fault: network.partition, target: { broker: 1 }, for: 20s }
expect: [{ that: answer, step: 2, status: 202 }]
verify: brief
seeds: { demo: 10, ci: 20, nightly: 100 }
