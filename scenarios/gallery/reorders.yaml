# Question: is a bulk whose order differs from the log's tolerated?
#
# Acknowledged are whole bulks only, so nothing is lost. Consumers must not rely on the order of
# documents.
apiVersion: waggle/v1alpha1
name: gallery-reorders
question: Is a bulk whose order differs from the log's tolerated?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: reorders, bulk: { size: 10, delay: 1 } } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
