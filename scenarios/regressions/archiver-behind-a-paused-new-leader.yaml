# The old leader has acknowledged instances that the new one has not exported, so its archiver must leave them.
apiVersion: waggle/v1alpha1
name: archiver-behind-a-paused-new-leader
question: May the archiver wait while a new leader is paused behind the old leader's position?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
duration: 100s
verify: brief
workload: [{ process: one-task, rate: 1/s, until: 10s }]
services: [{ id: search, type: search }]
exporters:
  - id: webapps
    type: camunda
    args:
      connect: { socketTimeout: 2000 }
      postExport: { maxDelayBetweenRuns: 5000 }
      history: { waitPeriodBeforeArchiving: 20s, maxDelayBetweenRuns: 5000 }
    sink: { service: search }
steps:
  - { at: 1s, do: softPauseExporting }
  - { at: 14s, do: pauseExporting }
faults: [{ after: { event: exporting.paused, delay: 15s }, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]
expect:
  - { that: reached, event: role.leader, min: 1 }
  - { that: service, service: search, figure: archivedInstances, min: 1 }
seeds: { demo: 1, ci: 3, nightly: 100 }
