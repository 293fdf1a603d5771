# Question: does an exporter that takes 20 ms per record delay the others?
#
# It is slower than its load at first, and catches up when the load ends.
apiVersion: waggle/v1alpha1
name: gallery-slow
question: Does an exporter that takes 20 ms per record delay the others?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: slow, delay: 20ms } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
seeds: { demo: 1, ci: 5, nightly: 200 }
