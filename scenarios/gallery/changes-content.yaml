# Question: is a redelivered record that is stored with different content detected?
#
# A time stamp, a random id or a counter in the document: then no sink can tell a duplicate by its
# content.
apiVersion: waggle/v1alpha1
name: gallery-changes-content
question: Is a redelivered record that is stored with different content detected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: changes-content, bulk: { size: 100, delay: 5 } } }
  - { id: good, type: recorder }
faults:
  - { after: { event: exporter.flush, exporter: bad, nth: 5 }, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: violation, invariant: export-committed, exporter: bad, blame: plugin, because: "it stores the time of the export, not of the record" }
seeds: { demo: 1, ci: 5, nightly: 200 }
