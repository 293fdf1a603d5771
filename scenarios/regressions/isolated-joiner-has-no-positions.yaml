# Question: is a replica that has just joined expected to know the exporters' positions?
#
# A replica is cut off after it has started, but before it has joined. The leader sends it no
# exporter positions until it is a member, so it is not behind at that moment.
apiVersion: waggle/v1alpha1
name: isolated-joiner-has-no-positions
question: Is a replica that has just joined expected to know the exporters' positions?
verify: brief
cluster: { preset: small, costs: fast,
  brokers: 2, partitions: 1, replicationFactor: 2, version: "8.7", distributionInterval: 1s }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 1/s, until: 40s }]
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers?replicationFactor=3", body: '[0,1,2]' }
faults:
  - { at: 5s, fault: network.latency, latency: 200ms, for: 3s }
  - { at: 5600ms, fault: network.partition, target: { broker: 2 }, for: 21s }
seeds: { demo: 1, ci: 2, nightly: 10 }
