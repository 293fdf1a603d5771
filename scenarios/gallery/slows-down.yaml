# Question: What if every call takes a little longer than the one before?
#
# An index that grows, a list that is searched from its start.
apiVersion: waggle/v1alpha1
name: gallery-slows-down
question: What if every call takes a little longer than the one before?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: slows-down, delay: 5us } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
seeds: { demo: 1, ci: 5, nightly: 200 }
