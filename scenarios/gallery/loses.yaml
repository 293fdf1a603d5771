# Question: is a document that was never stored detected?
#
# Dropped without a word, and acknowledged: the failure that nobody notices for months.
apiVersion: waggle/v1alpha1
name: gallery-loses
question: Is a document that was never stored detected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: loses, nth: 50 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: ack-soundness, exporter: bad, blame: plugin, because: "it acknowledges what it did not store" }
  - { that: violation, invariant: export-at-least-once, exporter: bad, blame: plugin, because: "one document is missing" }
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "one document is missing" }
seeds: { demo: 1, ci: 5, nightly: 200 }
