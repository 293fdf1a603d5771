# Question: may a leader commit with the acknowledgement of a replica that was since removed by force?
#
# The leader freezes while the acknowledgements of brokers 1 and 3 are under way. When it resumes, broker 3 has deleted its
# replica, and the survivors have no leader yet. Broker 1 has the entries, so nothing is lost.
apiVersion: waggle/v1alpha1
name: removed-leader-commits-late
question: May a leader commit with the acknowledgement of a replica that was since removed by force?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 4, partitions: 1, replicationFactor: 4, network: { latency: { base: 50ms, jitter: 1ms } } }
anyMoment: off
workload: [{ process: one-task, rate: 20/s, until: 6s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 4s, fault: network.partition, between: [[0], [2]], for: 4s }
  - { at: 5s, fault: broker.pause, target: { broker: 0 }, for: 2s }
steps:
  - { at: 5500ms, do: request, request: "POST /cluster/brokers?force=true", body: '[1,2]' }
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: reached, event: role.leader, min: 1 }
verify: brief
seeds: { demo: 1, ci: 5, nightly: 100 }
