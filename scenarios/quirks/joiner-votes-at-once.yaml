# Question: what happens if a joiner fails while one of three replicas is down?
#
# The joiner crashes while it catches up. As a learner it would not matter. In Zeebe 8.6 it is a voter at once, so the
# partition needs three of four replicas, and loses its leader.
apiVersion: waggle/v1alpha1
name: joiner-votes-at-once
question: What happens if a joiner fails while one of three replicas is down?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotChunkSize: 1KiB, quirks: [joiner-votes-at-once] }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 70s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 20s, fault: broker.kill, target: { broker: 2 }, for: 40s }
  - { after: { event: snapshot.installing }, fault: broker.kill, target: { broker: 3 }, for: 20s }
steps:
  - { at: 19s, do: takeSnapshot }
  - { at: 25s, do: request, request: "POST /cluster/brokers?replicationFactor=4", body: '[0,1,2,3]' }
expect:
  - { that: reached, event: role.leader, min: 1 }
