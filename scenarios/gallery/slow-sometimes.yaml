# Question: do occasional two-second calls cause lost or duplicate records?
#
# A garbage collector, a throttled disk.
apiVersion: waggle/v1alpha1
name: gallery-slow-sometimes
question: Do occasional two-second calls cause lost or duplicate records?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: slow, delay: 2s, chance: 1 } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
