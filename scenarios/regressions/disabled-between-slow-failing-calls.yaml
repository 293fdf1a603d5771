# Every flush fails only after a timeout that is longer than the back-off. When a timer call returns,
# the retry is due, and when that returns, the timer is due. The request to disable the exporter
# must still get its turn.
apiVersion: waggle/v1alpha1
name: disabled-between-slow-failing-calls
question: Can an operator disable an exporter whose calls all end in a long timeout?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 4/s, until: 5s }]
services: [{ id: es, type: search }]
exporters:
  - { id: stuck, type: elasticsearch, sink: { service: es }, args: { bulk: { size: 5 } } }
  - { id: other, type: recorder }
steps: [{ at: 61s, do: disableExporter, exporter: stuck }]
faults: [{ fault: service.blackHole, at: 1s, service: es, for: 10m }]
seeds: { demo: 1, ci: 5, nightly: 50 }
