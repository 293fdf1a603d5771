# Question: may a request time out at a stalled broker that has no replica of its partition yet?
#
# After a restart of the leader, the client looks for it on a broker that will join the partition
# later. That broker is stalled, so the requests time out although the partition is healthy.
apiVersion: waggle/v1alpha1
name: request-to-a-stalled-future-member
question: May a request time out at a stalled broker that has no replica of its partition yet?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 2, partitions: 1, replicationFactor: 1 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 3/s, until: 40s }]
steps:
  - { at: 45s, do: request, request: "POST /cluster/brokers?replicationFactor=2", body: '[0,1]' }
faults:
  - { at: 2s, fault: broker.threadStall, target: { broker: 1 }, thread: processor, for: 40s }
  - { at: 3s, fault: broker.kill, target: { broker: 0 }, for: 10s }
seeds: { demo: 1, ci: 2, nightly: 10 }
