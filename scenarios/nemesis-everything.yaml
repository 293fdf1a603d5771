# Question: do all invariants hold under every fault that `all` includes, at random and many at once?
#
# The run is short and the load is light, so that tens of thousands of seeds are affordable. The
# faults provide the coverage, not the load.
apiVersion: waggle/v1alpha1
name: nemesis-everything
question: Do all invariants hold under every fault that `all` includes, at random and many at once?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 128KiB, snapshotPeriod: 1m, distributionInterval: 5s, clockSkew: 200ms }
anyMoment: off
workload:
  - { process: one-task, rate: 40/m, until: 2m, failures: 5% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
nemesis:
  from: 5s
  until: 2m
  every: { mean: 5s }
  strength: wide
  weights: { all: 1, network.messageLoss: 1, broker.powerLossAtWork: 1 }
seeds: { demo: 2, ci: 200, nightly: 20000 }
