# Question: Is everything delivered in order when one export call in ten fails?
#
# Each failure costs two seconds, so the exporter falls behind its log and catches up later.
apiVersion: waggle/v1alpha1
name: gallery-export-fails-by-chance
question: Is everything delivered in order when one export call in ten fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, chance: 2 } }
  - { id: good, type: recorder }
expect:
  - { that: reached, event: exporter.error, min: 5 }
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
