apiVersion: waggle/v1alpha1
name: archive-expires-before-the-copy
question: Does an archive get its policy again if retention deletes it just before documents are copied into it?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
# Requests take longer than an archive lives, so the reindex always finds it deleted.
duration: 60s
workload: [{ process: one-task, rate: 10/m, until: 60s }]
services: [{ id: search, type: search, latency: 1200ms }]
exporters:
  - id: webapps
    type: camunda
    sink: { service: search }
    args: { history: { waitPeriodBeforeArchiving: 1s, retention: { enabled: true, minimumAge: 1s } } }
expect:
  - { that: service, service: search, figure: expiredIndices, min: 10 }
seeds: { demo: 1, ci: 3, nightly: 100 }
