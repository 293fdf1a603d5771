# Question: does a change of exporters that a broker has put in force survive a power loss?
#
# The coordinator is cut off and is killed while it stores a change, sometimes after it has renamed the file and before
# it has synced the directory. The next process reads that file, and then the power fails.
apiVersion: waggle/v1alpha1
name: crashes-while-exporters-change
question: Does a change of exporters that a broker has put in force survive a power loss?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 2s, fault: network.messageLoss, target: { broker: 1 }, messages: gossip, for: 30s }
  - { at: 4s, fault: broker.crashAtCall, target: { broker: 0 }, probability: 20%, for: 1500ms }
  - { at: 5600ms, fault: broker.powerLoss, target: { broker: 0 }, for: 1s }
  - { at: 5600ms, fault: network.partition, target: { broker: 0 }, for: 25s }
steps:
  - { at: 5s, do: disableExporter, exporter: recorder }
seeds: { demo: 20, ci: 100, nightly: 2000 }
