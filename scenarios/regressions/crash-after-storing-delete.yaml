# Question: may a partition act on a request to delete an exporter that a crash left unanswered?
#
# The coordinator crashes just after it has stored the change. In its next process, the second
# partition removes the exporter's position before the first one has reported the new settings.
apiVersion: waggle/v1alpha1
name: crash-after-storing-delete
question: May a partition act on a request to delete an exporter that a crash left unanswered?
verify: brief
cluster: { preset: small, costs: fast,
  brokers: 2, partitions: 2, replicationFactor: 2, version: "8.8", disk: { sync: 10ms } }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 2s, workers: { until: 3s } }]
steps:
  - { at: 4s, do: takeSnapshot }
  - { at: 10s, do: deleteExporter, exporter: recorder }
faults:
  - { at: 5s, fault: exporter.unconfigure, for: 20s, idleCluster: true }
  - { at: 6s, fault: broker.kill, target: { broker: 0 }, for: 1s, idleCluster: true }
  - { at: 10015ms, fault: broker.kill, target: { broker: 0 }, for: 1s, idleCluster: true }
expect:
  - { that: answer, step: 2, status: 400, because: the request is repeated after the crash and finds the exporter deleted }
seeds: { demo: 1, ci: 2, nightly: 10 }
