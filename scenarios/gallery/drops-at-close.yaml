# Question: does an exporter that discards its buffer in close lose records?
#
# What it did not acknowledge comes again, to the instance on the next leader.
apiVersion: waggle/v1alpha1
name: gallery-drops-at-close
question: Does an exporter that discards its buffer in close lose records?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: drops-at-close, bulk: { size: 100, delay: 10 } } }
  - { id: good, type: recorder }
faults:
  - { at: 20s, fault: broker.stop, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: reached, event: broker.restart, min: 1 }
seeds: { demo: 1, ci: 5, nightly: 200 }
