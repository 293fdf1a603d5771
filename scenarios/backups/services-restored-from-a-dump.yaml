apiVersion: waggle/v1alpha1
name: services-restored-from-a-dump
question: Are the indices, a table and a topic right after they were restored together with the brokers?
cluster: { preset: small, costs: fast, version: generic, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 1m, failures: 20%, variables: 16B, trickle: 4s }]
services:
  - { id: es, type: search }
  - { id: db, type: table, onConflict: ignore }
  - { id: events, type: topic }
exporters:
  - { id: records, type: elasticsearch, sink: { service: es } }
  - { id: webapps, type: camunda, sink: { service: es }, args: { history: { waitPeriodBeforeArchiving: 8s } } }
  - { id: rows, type: recorder, sink: { service: db } }
  - { id: messages, type: recorder, sink: { service: events } }
steps:
  - { at: 20s, do: softPauseExporting }
  - { at: 22s, do: dumpSinks }
  - { at: 25s, do: takeBackup, backup: 1 }
  - { at: 30s, do: resumeExporting }
  - { at: 40s, do: restoreBackup, sinks: dump }
expect:
  - { that: answer, step: 5, status: 200 }
  - { that: service, service: es, figure: comparedWithLog, min: 20 }
  - { that: service, service: es, figure: archivedInstances, min: 10 }
seeds: { demo: 1, ci: 3, nightly: 200 }
