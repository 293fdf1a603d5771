# Question: Is a record that failed once exported again, and only that one?
#
# The record comes again two seconds later. Exporters before the failing one are not called again.
apiVersion: waggle/v1alpha1
name: gallery-export-fails-once
question: Is a record that failed once exported again, and only that one?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: export-fails, nth: 50 } }
  - { id: good, type: recorder }
expect:
  - { that: reached, event: exporter.error, min: 1 }
  - { that: duplicates.ratio, exporter: good, max: 1% }
seeds: { demo: 1, ci: 5, nightly: 200 }
