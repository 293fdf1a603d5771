# Question: Does an exporter whose open fails for half a minute get everything afterwards?
#
# As an Elasticsearch exporter does while its cluster is not ready. No exporter of the partition gets
# a record until all are open.
apiVersion: waggle/v1alpha1
name: gallery-open-fails
question: Does an exporter whose open fails for half a minute get everything afterwards?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: open-fails, mendAfter: 30s } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }
