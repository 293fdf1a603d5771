# Question: what happens when an exporter is removed from the brokers' configuration and added back?
#
# Each broker reads its configuration when it starts. Without the exporter its position goes and no longer
# holds the log; when it is back, it begins with the oldest record there is.
apiVersion: waggle/v1alpha1
name: exporter-leaves-the-configuration
question: What happens when an exporter is removed from the brokers' configuration and added back?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 6m }
exporters:
  - { id: stays, type: recorder }
  - { id: leaves, type: recorder }
faults:
  - { at: 30s, fault: exporter.unconfigure, exporter: leaves, for: 150s }
  - { at: 40s, fault: broker.stop, target: { broker: 0 }, for: 5s }
  - { at: 60s, fault: broker.stop, target: { broker: 1 }, for: 5s }
  - { at: 80s, fault: broker.stop, target: { broker: 2 }, for: 5s }
  - { at: 200s, fault: broker.stop, target: { broker: 0 }, for: 5s }
  - { at: 220s, fault: broker.stop, target: { broker: 1 }, for: 5s }
  - { at: 240s, fault: broker.stop, target: { broker: 2 }, for: 5s }
expect:
  - { that: logBytes, per: replica, at: end, max: 3MiB }
seeds: { demo: 2, ci: 20, nightly: 200 }
