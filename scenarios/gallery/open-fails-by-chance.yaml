# Question: Do restarts of the director lose records when every second open fails?
#
# Two leaders die, so that instances are opened again and again.
apiVersion: waggle/v1alpha1
name: gallery-open-fails-by-chance
question: Do restarts of the director lose records when every second open fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, in: open, chance: 50 } }
  - { id: good, type: recorder }
faults:
  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
  - { at: 25s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
expect:
  - { that: reached, event: broker.restart, min: 1 }
seeds: { demo: 1, ci: 5, nightly: 200 }
