# Question: who leads while the primary's disk fails four writes in ten?
#
# Every 40 s the operator gives the leadership back to the primary, and then its disk fails for a while. As documented it
# lets others go first once it could not write, so each time one election follows. In Zeebe 8.6 it keeps its priority: it
# goes first, wins, fails again, and so on.
apiVersion: waggle/v1alpha1
name: failing-leader-campaigns-first
question: Who leads while the primary's disk fails four writes in ten?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, quirks: [failing-leader-campaigns-first] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 5m }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 20s, fault: disk.writeError, target: { broker: 0 }, probability: 40%, for: 20s }
  - { at: 50s, fault: cluster.rebalance }
  - { at: 60s, fault: disk.writeError, target: { broker: 0 }, probability: 40%, for: 20s }
  - { at: 90s, fault: cluster.rebalance }
  - { at: 100s, fault: disk.writeError, target: { broker: 0 }, probability: 40%, for: 20s }
  - { at: 130s, fault: cluster.rebalance }
  - { at: 140s, fault: disk.writeError, target: { broker: 0 }, probability: 40%, for: 20s }
  - { at: 170s, fault: cluster.rebalance }
  - { at: 180s, fault: disk.writeError, target: { broker: 0 }, probability: 40%, for: 20s }
  - { at: 210s, fault: cluster.rebalance }
  - { at: 220s, fault: disk.writeError, target: { broker: 0 }, probability: 40%, for: 20s }
expect:
  - { that: reached, event: role.leader, min: 14 }
