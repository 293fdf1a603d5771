# Question: what does it cost that an exporter enabled at run time stays at -1 until it acknowledges?
#
# In Zeebe 8.6 the position of a newly enabled exporter is -1 until its first acknowledgement. While it is
# slow to acknowledge nothing is cut, and the next leader gives it the whole log that is left again.
apiVersion: waggle/v1alpha1
name: enabled-exporter-pins-log
question: What does it cost that an exporter enabled at run time stays at -1 until it acknowledges?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 2m, quirks: [enabled-exporter-pins-log] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 4m }
exporters:
  - { id: prompt, type: recorder }
  - { id: slow, type: recorder, args: { bulk: { size: 100000, delay: 100 } } }
faults:
  - { at: 140s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
steps:
  - { at: 115s, do: disableExporter, exporter: slow }
  - { at: 118s, do: enableExporter, exporter: slow }
expect:
  - { that: duplicates.ratio, exporter: slow, min: 12% }
seeds: { demo: 2, ci: 10, nightly: 100 }
