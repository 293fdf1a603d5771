# Question: is acknowledging records that do not exist detected?
#
# All later records count as delivered, so they are never exported to it, and the log forgets them.
apiVersion: waggle/v1alpha1
name: gallery-acks-beyond-the-log
question: Is acknowledging records that do not exist detected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-value, value: 9223372036854775807, nth: 20 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: ack-soundness, exporter: bad, blame: plugin, because: "those records are still to come" }
  - { that: violation, invariant: export-at-least-once, exporter: bad, blame: plugin, because: "what it acknowledged is never exported to it" }
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "what it acknowledged is never exported to it" }
seeds: { demo: 1, ci: 5, nightly: 200 }
