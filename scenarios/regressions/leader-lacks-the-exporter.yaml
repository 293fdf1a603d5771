# After the restart, only the leader's snapshot has a position, and its director is idle.
apiVersion: waggle/v1alpha1
name: leader-lacks-the-exporter
question: Does the liveness phase expect positions from a leader that runs no exporter?
heal: coreFirst
cluster: { preset: small, costs: fast, version: "8.8", brokers: 3, partitions: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: recorder, type: recorder }]
steps: [{ at: 10s, do: takeSnapshot, target: { broker: 0 } }]
faults:
  - { at: 11s, for: 10s, fault: exporter.unconfigure, exporter: recorder }
  - { at: 12s, for: 1s, fault: broker.kill, target: all }
  - { at: 35s, for: 20s, fault: broker.kill, target: { broker: 2 } }
duration: 40s
