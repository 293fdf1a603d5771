# Question: Does an acknowledgement given twice count once?
#
# Only greater positions count. No breach.
apiVersion: waggle/v1alpha1
name: gallery-acks-twice
question: Does an acknowledgement given twice count once?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-twice } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
