# Question: are acknowledgements that are ten seconds late harmless?
#
# They only make more duplicates after a failover, and hold the log a little longer.
apiVersion: waggle/v1alpha1
name: gallery-acks-late
question: Are acknowledgements that are ten seconds late harmless?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-late, delay: 10s } }
  - { id: good, type: recorder }
faults:
  - { at: 25s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
expect:
  - { that: logBytes, per: replica, at: end, max: 4MiB }
seeds: { demo: 1, ci: 5, nightly: 200 }
