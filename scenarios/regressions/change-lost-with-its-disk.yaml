# Question: is an exporter change reapplied if the coordinator loses it with its disk?
#
# It was accepted, but one broker is down and has not carried it out; then the disk of broker 0 is gone. Whoever asked
# has his answer, so the operator asks again by himself.
apiVersion: waggle/v1alpha1
name: change-lost-with-its-disk
question: Is an exporter change reapplied if the coordinator loses it with its disk?
cluster: { preset: small, costs: fast, version: generic, brokers: 5, partitions: 1, replicationFactor: 5 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 60s }
exporters:
  - { id: first, type: recorder }
  - { id: second, type: recorder }
faults:
  - { at: 5s, fault: broker.kill, target: { broker: 4 }, for: 30s }
  - { at: 12s, fault: broker.wipe, target: { broker: 0 }, for: 2s }
steps:
  - { at: 10s, do: request, request: "POST /exporters/second/disable" }
  - { at: 50s, do: request, request: "GET /exporters" }
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, json: { 1: { exporterId: second, status: DISABLED } } }
seeds: { demo: 1, ci: 5, nightly: 50 }
