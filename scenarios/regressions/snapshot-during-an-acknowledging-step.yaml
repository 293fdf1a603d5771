# Exporting is so slow that the director is nearly always in a step when the snapshot is taken.
apiVersion: waggle/v1alpha1
name: snapshot-during-an-acknowledging-step
question: May an exporter restart at a position that it acknowledged just before a snapshot?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, exportRate: 20/s }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 20s }]
exporters:
  - { id: prompt, type: recorder }
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1m } } }
steps: [{ at: 13s, do: takeSnapshot }]
faults: [{ at: 15s, for: 2s, fault: broker.kill, target: all }]
verify: brief
