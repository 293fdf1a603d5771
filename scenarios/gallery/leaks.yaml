# Question: is an exporter that exhausts memory reported, without crashing Waggle?
#
# The worker has a limit of address space. Before our own code runs into it, the plugin is named.
apiVersion: waggle/v1alpha1
name: gallery-leaks
question: Is an exporter that exhausts memory reported, without crashing Waggle?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 10s }]
exporters:
  - { id: bad, type: faulty, args: { mode: leaks, bytes: 64MiB } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-memory, exporter: bad, blame: plugin, because: "it frees nothing" }
seeds: { demo: 1, ci: 1, nightly: 1 }
