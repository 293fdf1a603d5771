apiVersion: waggle/v1alpha1
name: disabled-while-the-exporter-thread-stalls
question: May a snapshot keep the position of a disabled exporter whose thread is stalled?
verify: brief
cluster: { preset: small, costs: fast, version: "8.9", brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 50s }]
exporters: [{ id: a, type: recorder }]
steps: [{ at: 20s, do: disableExporter, exporter: a }, { at: 40s, do: takeSnapshot }]
faults:
  - { at: 2s, for: 48s, fault: exporter.unconfigure, exporter: a }
  - { at: 3s, for: 1s, fault: broker.kill, target: all }
  - { at: 15s, for: 30s, fault: broker.threadStall, target: all, thread: exporter }
