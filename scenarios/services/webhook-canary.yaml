# Question: Does anybody notice when alerts no longer get through?
#
# A timer raises an incident every 10 s, which is resolved at once. One receiver refuses the token
# for a minute, misses its heartbeats and says so; the other one has nothing to report.
apiVersion: waggle/v1alpha1
name: webhook-canary
question: Does anybody notice when alerts no longer get through?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
processes: [{ bpmn: canary.bpmn, answers: [{ for: heartbeat, incident: true }] }]
workload: [{ process: canary, until: 2m }]
services:
  - { id: pager, type: receiver, canary: canary, silence: 35s }
  - { id: chat, type: receiver, canary: canary, silence: 35s }
exporters:
  - { id: to-pager, type: webhook, sink: { service: pager } }
  - { id: to-chat, type: webhook, sink: { service: chat } }
faults:
  - { at: 35s, fault: service.denied, service: pager, for: 1m }
expect:
  - { that: violation, invariant: heartbeat, because: no alert reaches the pager for a minute }
  - { that: service, service: pager, figure: silences, min: 1, max: 1 }
  - { that: service, service: chat, figure: silences, max: 0 }
  - { that: service, service: chat, figure: heartbeats, min: 11 }
  - { that: figure, name: lost, exporter: to-pager, min: 5, max: 7 }
seeds: { demo: 1, ci: 10, nightly: 500 }
