# Question: does disabling a failing exporter redeliver the record to the others?
#
# In Zeebe 8.6 the exporters before the failing one get the record under way once more, unless they have
# acknowledged it. Which exporters come before it is drawn when a director starts; one that is enabled later comes
# last. So `fails` is disabled and enabled once before it begins to fail, and `bulky`, which acknowledges after 100 s
# only, has handed over to it whatever the seed.
apiVersion: waggle/v1alpha1
name: disable-hands-record-out-again
question: Does disabling a failing exporter redeliver the record to the others?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 3, replicationFactor: 3, quirks: [disable-hands-record-out-again] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 2m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100000, delay: 100 } } }
  - { id: fails, type: recorder }
faults:
  - { at: 20s, fault: exporter.error, exporter: fails, for: 60s }
steps:
  - { at: 1s, do: disableExporter, exporter: fails }
  - { at: 8s, do: enableExporter, exporter: fails }
  - { at: 25s, do: disableExporter, exporter: fails }
expect:
  - { that: violation, invariant: duplicates, because: "a record comes again without a failover" }
  - { that: violation, invariant: export-order, because: "and out of turn" }
seeds: { demo: 2, ci: 10, nightly: 100 }
