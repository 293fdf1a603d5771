# Question: what happens when a bulk exceeds the sink's size limit?
#
# The exporter counts records, and a burst of large variables makes 200 of them too large. It sends
# the same bulk for ever. A `memoryLimit` well below the limit of the sink is the cure.
apiVersion: waggle/v1alpha1
name: big-bulk
question: What happens when a bulk exceeds the sink's size limit?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 15s }
  - { process: one-task, burst: { size: 10, every: 10s }, until: 15s, variables: 64KiB }
services: [{ id: events, type: topic, maxRequestSize: 512KiB }]
exporters: [{ id: bulk, type: recorder, sink: { service: events }, args: { bulk: { size: 200 } } }]
expect:
  - that: violation
    invariant: liveness
    blame: plugin
    because: the same bulk is answered with 413 each time
  - that: violation
    invariant: export-at-least-once
    blame: plugin
    because: nothing behind it is exported
seeds: { demo: 1, ci: 10, nightly: 500 }
