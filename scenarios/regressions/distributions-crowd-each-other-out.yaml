# Question: may a deployment stay pending while earlier ones fill the append limit at each attempt?
#
# Partition 2 has no leader for two minutes, and partition 1 restarts, so it sends all missing deployments together.
# Partition 2 takes two at a time. With a disk that syncs at once, both are committed in the millisecond in which they arrive.
apiVersion: waggle/v1alpha1
name: distributions-crowd-each-other-out
question: May a deployment stay pending while earlier ones fill the append limit at each attempt?
cluster:
  preset: small
  costs: production
  version: generic
  brokers: 2
  partitions: 2
  replicationFactor: 1
  disk: { sync: 0s }
  flowControl: { append: { fixed: { limit: 2 } } }
  network: { latency: { base: 1ms, jitter: 0ms } }
  deployments: distributed
anyMoment: off
heal: coreFirst
verify: brief
processes: [{ id: reminder, steps: [{ timer: pause, after: 2s }] }]
workload: [{ process: reminder, rate: 12/m, until: 3m, redeploy: 10s }]
exporters: []
faults:
  - { fault: broker.stop, at: 60s, target: { broker: 1 }, for: 2m }
  - { fault: broker.kill, at: 178s, target: { broker: 0 }, for: 1s }
seeds: { demo: 1, ci: 2, nightly: 20 }
