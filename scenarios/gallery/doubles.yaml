# Question: is a document that is stored twice tolerated?
#
# At least once allows it, and a sink that knows (partition, position) drops it. The host delivered
# each record once.
apiVersion: waggle/v1alpha1
name: gallery-doubles
question: Is a document that is stored twice tolerated?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: doubles } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
