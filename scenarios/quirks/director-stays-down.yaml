# Question: how are the other exporters affected when one briefly fails to open?
#
# Zeebe 8.6 does not start a failed exporter director again in the same role (exporters 3.7): nothing is
# exported or acknowledged any more, so the log grows until the role changes, and that change fails.
# As documented, it is tried again after 2, 4, 8, 10, 10.. s, and nobody would notice.
apiVersion: waggle/v1alpha1
name: director-stays-down
question: How are the other exporters affected when one briefly fails to open?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [director-stays-down] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 2m }
exporters:
  - { id: late, type: faulty, args: { mode: open-fails, mendAfter: 5s } }
  - { id: healthy, type: recorder }
expect:
  - { that: violation, invariant: liveness, because: "nobody starts a failed director again in the same role" }
  - { that: violation, invariant: export-at-least-once, because: "the healthy exporter shares the director" }
tolerate:
  - { invariant: exporter-lifecycle, blame: engine, max: 10, reason: "an exporter that was open already is never closed" }
