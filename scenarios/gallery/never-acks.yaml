# Question: is an exporter that never acknowledges blamed?
#
# The log grows for ever: the complaint that exporter users have most.
apiVersion: waggle/v1alpha1
name: gallery-never-acks
question: Is an exporter that never acknowledges blamed?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: never-acks } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "it acknowledges nothing" }
seeds: { demo: 1, ci: 5, nightly: 200 }
