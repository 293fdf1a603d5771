# Question: is the engine blamed for positions that do not advance while an exporter waits for its sink?
#
# No. An exporter is disabled and enabled again while its timer, and then its close, wait 30 s for
# an answer. So long the director cannot skip records for the other exporter.
apiVersion: waggle/v1alpha1
name: disabled-while-it-waits-for-its-sink
question: Is the engine blamed for positions that do not advance while an exporter waits for its sink?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 45s }]
services: [{ id: events, type: topic }]
exporters:
  - { id: quiet, type: recorder, args: { filter: { valueTypes: [JOB] } } }
  - { id: bulk, type: recorder, sink: { service: events }, args: { bulk: { size: 1000 } } }
faults:
  - { at: 5s, fault: service.blackHole, for: 40s }
  - { at: 10s, fault: exporter.disable, exporter: bulk, for: 20s }
expect:
  - { that: reached, event: http.unanswered }
seeds: { demo: 1, ci: 5, nightly: 200 }
