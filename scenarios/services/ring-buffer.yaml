# Question: Why does a monitor behind a ring buffer miss instances?
#
# Fifteen instances at once are more records than the small ring has places, and no writer waits for
# the reader. A ring that holds a whole burst loses nothing.
apiVersion: waggle/v1alpha1
name: ring-buffer
question: Why does a monitor behind a ring buffer miss instances?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, burst: { size: 15, every: 10s }, until: 30s }]
services:
  - { id: small, type: ring, capacity: 100, readBatch: 20, readEvery: 100ms, latency: 300us }
  - { id: large, type: ring, capacity: 1000, readBatch: 20, readEvery: 100ms, latency: 300us }
exporters:
  - { id: tight, type: recorder, sink: { service: small } }
  - { id: roomy, type: recorder, sink: { service: large } }
expect:
  - that: violation
    invariant: sink-loss
    exporter: tight
    blame: sink
    because: records are overwritten before the reader comes
  - { that: service, service: large, figure: lost, max: 0 }
seeds: { demo: 1, ci: 10, nightly: 500 }
