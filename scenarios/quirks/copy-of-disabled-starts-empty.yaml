# Question: where does an exporter start if the exporter it was initialised from is then disabled?
#
# The only broker is killed after both changes. It starts from a snapshot that knows nothing of them: the row
# of the copy is still to be made. Zeebe 8.6 first removes the row of the exporter that is disabled now, and so
# the copy begins at -1: it gets all that is left of the log once more. As documented it begins where the
# source stood in that snapshot.
apiVersion: waggle/v1alpha1
name: copy-of-disabled-starts-empty
question: Where does an exporter start if the exporter it was initialised from is then disabled?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, snapshotPeriod: 5m, logSegmentSize: 8MiB, quirks: [copy-of-disabled-starts-empty] }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 6m }
exporters:
  - { id: copy, type: recorder }
  - { id: source, type: recorder }
steps:
  - { at: 1s, do: disableExporter, exporter: copy }
  - { at: 330s, do: enableExporter, exporter: copy, initializeFrom: source }
  - { at: 332s, do: disableExporter, exporter: source }
  - { at: 345s, do: partitionStatus }
faults:
  - { at: 333s, fault: sink.down, exporter: copy, for: 20s } # so that its position can be looked at
  - { at: 335s, fault: broker.kill, target: { broker: 0 }, for: 5s }
expect:
  - { that: answer, step: 4, status: 200, json: { 1.exportedPosition: -1 }, because: the log is held from its first record on }
seeds: { demo: 1, ci: 5, nightly: 50 }
