# Question: does a cluster that has nothing to do for a day stay as it is, and does it work at once
# when the next command comes?
#
# No records, so no snapshot and no compaction; heartbeats go on. No leader may change, and what
# comes after the night is exported like the rest.
apiVersion: waggle/v1alpha1
name: idle-cluster-for-a-day
question: Does a cluster that is idle for a day stay as it is, and work at once afterwards?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 30s }
  - { process: one-task, rate: 5/s, from: 24h, until: 1442m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
  - { id: prompt, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: prompt, max: 0% }
  - { that: duplicates.ratio, exporter: bulky, max: 0% }
  - { that: reached, event: role.leader, max: 2 }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
seeds: { demo: 1, ci: 3, nightly: 100 }
