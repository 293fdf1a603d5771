# Question: Can a timer without delay stop virtual time?
#
# A delay of zero counts as one millisecond; the timer runs on the director's thread, between records.
apiVersion: waggle/v1alpha1
name: gallery-timer-zero
question: Can a timer without delay stop virtual time?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s }]
exporters:
  - { id: bad, type: faulty, args: { mode: timer-zero, mendAfter: 20s } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 2, nightly: 20 }
