# Question: which calls does an exporter get on a follower when it is disabled?
#
# In Zeebe 8.6 disabling closes the instances of followers, which were configured and never opened.
apiVersion: waggle/v1alpha1
name: disable-closes-unopened
question: Which calls does an exporter get on a follower when it is disabled?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [disable-closes-unopened] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 1m }
exporters:
  - { id: stays, type: recorder }
  - { id: goes, type: recorder }
steps:
  - { at: 30s, do: disableExporter, exporter: goes }
expect:
  - { that: violation, invariant: exporter-lifecycle, because: "close without open" }
seeds: { demo: 2, ci: 10, nightly: 100 }
