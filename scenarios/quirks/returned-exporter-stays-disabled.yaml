# Question: does an exporter that is back in the configuration run again?
#
# In Zeebe 8.6 leaving the configuration counts as disabling. When the exporter is back it stays disabled
# until an operator enables it, and what is written meanwhile it never gets.
apiVersion: waggle/v1alpha1
name: returned-exporter-stays-disabled
question: Does an exporter that is back in the configuration run again?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [returned-exporter-stays-disabled] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 4m }
exporters:
  - { id: stays, type: recorder }
  - { id: leaves, type: recorder }
faults:
  - { at: 20s, fault: exporter.unconfigure, exporter: leaves, for: 40s }
  - { at: 25s, fault: broker.stop, target: { broker: 0 }, for: 2s }
  - { at: 35s, fault: broker.stop, target: { broker: 1 }, for: 2s }
  - { at: 45s, fault: broker.stop, target: { broker: 2 }, for: 2s }
  - { at: 70s, fault: broker.stop, target: { broker: 0 }, for: 2s }
  - { at: 80s, fault: broker.stop, target: { broker: 1 }, for: 2s }
  - { at: 90s, fault: broker.stop, target: { broker: 2 }, for: 2s }
expect:
  - { that: violation, invariant: configuration-fidelity, because: "a configured exporter stays disabled" }
seeds: { demo: 2, ci: 10, nightly: 100 }
