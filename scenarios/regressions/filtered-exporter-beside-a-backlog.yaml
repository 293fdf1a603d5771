# Question: has an exporter caught up if its filter passes none of the records so far?
#
# A slow exporter keeps both behind the end of the log, and a record counts as owed until the filter has rejected it.
apiVersion: waggle/v1alpha1
name: filtered-exporter-beside-a-backlog
question: Has an exporter caught up if its filter passes none of the records so far?
cluster: { preset: small, costs: fast, version: "8.10", brokers: 1, replicationFactor: 1 }
anyMoment: off
heal: coreFirst
verify: brief
workload: [{ process: one-task, rate: 6/m, until: 20s }]
exporters:
  - { id: slow, type: recorder, sink: { latency: 200ms } }
  - { id: filtered, type: elasticsearch, args: { index: { optimizeModeEnabled: true, bpmnProcessIdExclusion: [one-task] } } }
seeds: { demo: 1, ci: 2, nightly: 20 }
