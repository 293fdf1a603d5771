# The broker stores the request to enable the exporter, and loses power before it acts on it. With
# the slow disk, partition 2 exports after the restart before partition 1 has reported the setting.
apiVersion: waggle/v1alpha1
name: exporter-runs-before-its-setting-is-reported
question: May an exporter run after a restart if it was enabled just before the broker died?
verify: brief
cluster: { preset: small, costs: fast, brokers: 1, partitions: 2, replicationFactor: 1, version: "8.9" }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 7s }]
exporters:
  - { id: copy, type: recorder }
  - { id: source, type: recorder }
steps:
  - { at: 2s, do: disableExporter, exporter: copy }
  - { at: 3s, do: enableExporter, exporter: copy, initializeFrom: source }
faults:
  - { at: 1s, fault: disk.slow, target: { broker: 0 }, for: 10s }
  - { at: 3.039s, fault: broker.threadStall, target: { broker: 0 }, for: 1s, thread: partition }
  - { at: 4s, fault: broker.powerLoss, target: { broker: 0 }, for: 1s }
seeds: { demo: 1, ci: 2, nightly: 10 }
