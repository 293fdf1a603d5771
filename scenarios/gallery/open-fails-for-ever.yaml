# Question: is the exporter that never opens blamed, rather than the one that it blocks?
#
# The other exporter is healthy, but the director never comes to exporting.
apiVersion: waggle/v1alpha1
name: gallery-open-fails-for-ever
question: Is the exporter that never opens blamed, rather than the one that it blocks?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, in: open } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "it never opens, and so nobody gets a record" }
  - { that: violation, invariant: export-at-least-once, blame: plugin, because: "nobody got a record" }
seeds: { demo: 1, ci: 5, nightly: 200 }
