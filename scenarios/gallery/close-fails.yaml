# Question: Is a failing close harmless?
#
# It is called last, and its answer is ignored.
apiVersion: waggle/v1alpha1
name: gallery-close-fails
question: Is a failing close harmless?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, in: close } }
  - { id: good, type: recorder }
faults:
  - { at: 20s, fault: broker.stop, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: reached, event: broker.restart, min: 1 }
seeds: { demo: 1, ci: 5, nightly: 200 }
