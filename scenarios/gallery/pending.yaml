# Question: does the exporter director wait for a pending export to complete?
#
# export_record answers PENDING, a timer completes it. The next record must not come before that.
apiVersion: waggle/v1alpha1
name: gallery-pending
question: Does the exporter director wait for a pending export to complete?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 20s }]
exporters:
  - { id: bad, type: faulty, args: { mode: pending, delay: 20ms } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
