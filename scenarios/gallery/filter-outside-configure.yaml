# Question: is setting a filter during exporting rejected and reported?
#
# The director has frozen its own filter by then: records would be lost that nobody misses.
apiVersion: waggle/v1alpha1
name: gallery-filter-outside-configure
question: Is setting a filter during exporting rejected and reported?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: refilters, nth: 20 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "only configure may set the filter" }
seeds: { demo: 1, ci: 5, nightly: 200 }
