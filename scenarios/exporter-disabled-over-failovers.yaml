# Question: does a disabled exporter stay disabled across failovers, and work again when it is enabled?
#
# The change goes round the brokers one by one; one that is down learns it when it is back, and those
# behind it wait for it.
apiVersion: waggle/v1alpha1
name: exporter-disabled-over-failovers
question: Does a disabled exporter stay disabled across failovers, and work again when it is enabled?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 6m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 30s, fault: broker.kill, target: { broker: 2 }, for: 20s }
  - { at: 70s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 10s }
  - { at: 2m, fault: broker.stop, target: { leaderOf: 2 }, for: 5s }
  - { at: 170s, fault: broker.kill, target: { broker: 0 }, for: 15s }
  - { at: 3m, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 4m, fault: exporter.disable, exporter: prompt, for: 45s }
  - { at: 255s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
steps:
  - { at: 35s, do: disableExporter, exporter: bulky }
  - { at: 165s, do: enableExporter, exporter: bulky }
seeds: { demo: 2, ci: 20, nightly: 500 }
