# The incident task handles one entry of its queue every 5 s, so it reaches the last incidents, which
# stay open, several minutes after the last record.
apiVersion: waggle/v1alpha1
name: incident-backlog-in-small-batches
question: Does the run wait for an incident task that is slow but makes progress?
duration: 20s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
processes: [{ bpmn: incident-backlog.bpmn }]
workload: [{ process: incident-backlog, rate: 2/s, until: 15s }]
services: [{ id: search, type: search }]
exporters:
  - { id: webapps, type: camunda, sink: { service: search }, args: { postExport: { batchSize: 1, delayBetweenRuns: 5000 } } }
expect:
  - { that: service, service: search, figure: comparedWithLog, min: 15 }
seeds: { demo: 1, ci: 2, nightly: 10 }
