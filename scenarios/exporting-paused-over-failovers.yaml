# Question: do pause and soft pause of exporting survive failovers without losing records?
#
# PAUSED: nobody is handed a record. SOFT_PAUSED: records flow, stored positions stand still. Both
# are the operator's word and outlive processes and roles; each replica keeps its own copy.
apiVersion: waggle/v1alpha1
name: exporting-paused-over-failovers
question: Do pause and soft pause of exporting survive failovers without losing records?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 6m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 30s, fault: exporting.pause, for: 1m }
  - { at: 45s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 2m, fault: exporting.softPause, for: 90s }
  - { at: 150s, fault: broker.powerLoss, target: { leaderOf: 2 }, for: 10s }
  - { at: 4m, fault: exporting.softPause, for: 70s }
  - { at: 270s, fault: exporting.pause, for: 20s }
  - { at: 280s, fault: broker.stop, target: { leaderOf: 1 }, for: 5s }
seeds: { demo: 2, ci: 20, nightly: 500 }
