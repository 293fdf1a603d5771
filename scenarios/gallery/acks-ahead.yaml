# Question: is acknowledging another partition's positions detected?
#
# A position kept in a static variable that all instances share looks just like this.
apiVersion: waggle/v1alpha1
name: gallery-acks-ahead
question: Is acknowledging another partition's positions detected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-ahead, value: 500, nth: 20 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: ack-soundness, exporter: bad, blame: plugin, because: "this partition is not that far" }
  - { that: violation, invariant: export-at-least-once, exporter: bad, blame: plugin, because: "what it acknowledged is never exported to it" }
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "what it acknowledged is never exported to it" }
seeds: { demo: 1, ci: 5, nightly: 200 }
