# Question: do all invariants hold when snapshots are taken and received in the middle of a role change?
#
# Snapshots are frequent, so a broker that returns usually receives one while it is still starting its services.
apiVersion: waggle/v1alpha1
name: nemesis-slow-transitions
question: Do all invariants hold when snapshots are taken and received in the middle of a role change?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, distributionInterval: 1s }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 3m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } } }
steps:
  - { at: 20s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 28s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 36s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 44s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 52s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 60s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 68s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 76s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 84s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 92s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 100s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 108s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 116s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 124s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 132s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 140s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 148s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 156s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 164s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 172s, waitFor: thread.stalled, do: takeSnapshot }
nemesis:
  from: 2s
  until: 3m
  every: { mean: 5s }
  delayPoints: [roleChange, close]
  weights:
    broker.kill: 6
    cluster.rebalance: 2
tolerate:
  - { untested: failed-step, reason: each step waits for a stalled thread and then rarely gets every response }
verify: brief
seeds: { demo: 2, ci: 50, nightly: 5000 }
