# Question: does an exporter that is initialised from another one receive the records that were in flight?
#
# `second` begins where `first` has acknowledged. What `first` has in flight then, it gets as well.
apiVersion: waggle/v1alpha1
name: exporter-initialised-from-another
question: Does an exporter that is initialised from another one receive the records that were in flight?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 5m }
exporters:
  - { id: first, type: recorder, args: { bulk: { size: 500, delay: 20 } }, sink: { latency: 5ms } }
  - { id: second, type: recorder }
faults:
  - { at: 210s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
steps:
  - { at: 5s, do: disableExporter, exporter: second }
  - { at: 1m, do: enableExporter, exporter: second, initializeFrom: first }
  - { at: 2m, do: disableExporter, exporter: second }
  - { at: 3m, do: enableExporter, exporter: second, initializeFrom: first }
expect:
  - { that: duplicates.ratio, exporter: first, max: 20% }
seeds: { demo: 2, ci: 20, nightly: 200 }
