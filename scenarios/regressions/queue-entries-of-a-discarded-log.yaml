# The search engine keeps the queue entries of the discarded log. They lie ahead of the restored log,
# and some have the same position as a new entry, so a batch can end between two such entries.
apiVersion: waggle/v1alpha1
name: queue-entries-of-a-discarded-log
question: Does the incident task mark every incident after a restore without the search engine?
duration: 30s
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, replicationFactor: 1, backup: { store: simulated } }
anyMoment: off
processes: [{ bpmn: incident-backlog.bpmn }]
workload:
  - { process: incident-backlog, rate: 5/s, until: 25s }
  - { process: one-task, rate: 1/s, until: 25s }
services: [{ id: search, type: search }]
exporters:
  - { id: webapps, type: camunda, sink: { service: search }, args: { postExport: { batchSize: 1, delayBetweenRuns: 10 } } }
steps:
  - { at: 2s, do: takeBackup, backup: 1 }
  - { at: 12s, do: restoreBackup }
expect:
  - { that: reached, event: backup.restored, min: 1 }
seeds: { demo: 1, ci: 3, nightly: 30 }
