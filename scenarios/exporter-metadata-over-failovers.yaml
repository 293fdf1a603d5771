# Question: does an exporter get back its own metadata, and nobody else's, when leaders change?
#
# Metadata is stored with the position, in snapshots and in what followers are told every 15 s. One
# exporter leaves some, the other never does.
apiVersion: waggle/v1alpha1
name: exporter-metadata-over-failovers
question: Does an exporter get back its own metadata, and nobody else's, when leaders change?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 4m }
exporters:
  - { id: keeps, type: faulty, args: { mode: metadata, bytes: 1KiB } }
  - { id: plain, type: recorder }
faults:
  - { at: 40s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 80s, fault: broker.stop, target: { leaderOf: 2 }, for: 10s }
  - { at: 130s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 10s }
seeds: { demo: 2, ci: 20, nightly: 500 }
