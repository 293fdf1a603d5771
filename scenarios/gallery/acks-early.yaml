# Question: is an acknowledgement before the flush detected?
#
# The classic: acknowledged in export, flushed later. A leader's death in between loses records for
# good.
apiVersion: waggle/v1alpha1
name: gallery-acks-early
question: Is an acknowledgement before the flush detected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-early, bulk: { size: 20, delay: 1 } } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: ack-soundness, exporter: bad, blame: plugin, because: "it acknowledges what it was given at once" }
seeds: { demo: 1, ci: 5, nightly: 200 }
