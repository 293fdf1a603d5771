# Question: what does it cost to force three replicas down to one?
#
# Broker 2 is cut off while the others commit. They then fail, and the operator forces the partition onto broker 2.
apiVersion: waggle/v1alpha1
name: forced-to-an-outdated-replica
question: What does it cost to force three replicas down to one?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 40s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 5s, fault: network.partition, between: [[2], [0, 1]], for: 11s }
  - { at: 15s, fault: broker.kill, target: { broker: 0 }, for: 30s }
  - { at: 15s, fault: broker.kill, target: { broker: 1 }, for: 30s }
steps:
  - { at: 20s, do: request, request: "POST /cluster/brokers?force=true", body: '[2]' }
expect:
  - { that: violation, invariant: membership-change, blame: configuration, because: "the survivor lacks committed records" }
