# Question: is a timer with a huge delay harmless?
#
# INT64_MAX as `never`: it must not overflow.
apiVersion: waggle/v1alpha1
name: gallery-timer-huge
question: Is a timer with a huge delay harmless?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: timer-huge } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
