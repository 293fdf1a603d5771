apiVersion: waggle/v1alpha1
name: background-tasks-after-a-fault
question: Do the archiver and the incident task resume after an outage, without a change of leader?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 20/m, until: 3m, failures: 50%, variables: 16B, trickle: 4s }]
services: [{ id: search, type: search }]
exporters:
  - id: webapps
    type: camunda
    args: { connect: { socketTimeout: 5000 }, history: { waitPeriodBeforeArchiving: 5s } }
    sink: { service: search }
faults:
  - { at: 15s, for: 15s, fault: service.error }
  - { at: 170s, for: 5s, fault: broker.kill, target: { leaderOf: 1 } } # would hide a task that has stopped
expect:
  - { that: service, service: search, figure: archivedInstances, min: 30 }
seeds: { demo: 1, ci: 3, nightly: 200 }
