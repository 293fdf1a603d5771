# Question: Can an acknowledgement move a position back?
#
# Only greater positions count. No breach: Zeebe ignores them, too.
apiVersion: waggle/v1alpha1
name: gallery-acks-backwards
question: Can an acknowledgement move a position back?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-backwards, value: 20 } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
