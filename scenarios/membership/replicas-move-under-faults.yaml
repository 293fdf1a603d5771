# Question: does a partition survive moving between brokers while they crash?
#
# The replicas move to other brokers and back. The network is slow, so that crashes and partitions fall between the entries
# of a reconfiguration. A request is rejected if the previous change is still in progress.
apiVersion: waggle/v1alpha1
name: replicas-move-under-faults
question: Does a partition survive moving between brokers while they crash?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, network: { latency: { base: 20ms, jitter: 100ms } } }
anyMoment: off
workload:
  - { process: one-task, rate: 3/s, until: 3m }
exporters:
  - { id: recorder, type: recorder }
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers", body: '[2,3,4]' }
  - { at: 80s, do: request, request: "POST /cluster/brokers", body: '[0,1,2]' }
  - { at: 150s, do: request, request: "POST /cluster/brokers", body: '[1,2,3]' }
nemesis:
  from: 5s
  until: 3m
  every: { mean: 8s }
  delayPoints: [management, close]
  weights: { broker.kill: 3, broker.powerLoss: 2, broker.crashAtCall: 2, network.partition: 3, cluster.rebalance: 1 }
