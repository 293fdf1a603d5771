# Question: does a failing open affect only its own partition?
#
# Partition 1 exports as if nothing were wrong.
apiVersion: waggle/v1alpha1
name: gallery-open-fails-on-one-partition
question: Does a failing open affect only its own partition?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, in: open, partitions: [2], mendAfter: 35s } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
