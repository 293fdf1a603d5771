# Question: is a record redelivered when its pending export fails?
#
# PENDING, completed with RETRY: the back-off is the same as for a failed call.
apiVersion: waggle/v1alpha1
name: gallery-pending-then-retry
question: Is a record redelivered when its pending export fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s }]
exporters:
  - { id: bad, type: faulty, args: { mode: pending, delay: 20ms, value: 1, mendAfter: 20s, bulk: { size: 5 } } }
  - { id: good, type: recorder }
expect:
  - { that: reached, event: exporter.error, min: 2 }
seeds: { demo: 1, ci: 5, nightly: 200 }
