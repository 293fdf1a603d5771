# Question: how soon do the other exporters receive records again after the one that blocked them is disabled?
#
# In Zeebe 8.6 the wait for the next attempt goes on: up to 10 s more. As documented they get them at once, and
# the answer to step 2 would have a position.
apiVersion: waggle/v1alpha1
name: disable-leaves-back-off
question: How soon do the other exporters receive records again after the one that blocked them is disabled?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, quirks: [disable-leaves-back-off] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 1m }
exporters:
  - { id: stuck, type: faulty, args: { mode: fails } }
  - { id: healthy, type: recorder, args: { bulk: { size: 100, delay: 60s } } } # acknowledges by the hundred
steps:
  - { at: 36s, do: disableExporter, exporter: stuck }
  - { at: 39s, do: partitionStatus }
  - { at: 46s, do: partitionStatus }
expect:
  - { that: answer, step: 2, status: 200, json: { 1.exportedPosition: -1 }, because: the next attempt comes at 44 s }
  - { that: answer, step: 3, status: 200, json: { 1.exportedPosition: -1 }, max: 0 }
tolerate:
  - { untested: idle-exporter, exporter: stuck, reason: it fails on its first record until it is disabled }
seeds: { demo: 1, ci: 5, nightly: 50 }
