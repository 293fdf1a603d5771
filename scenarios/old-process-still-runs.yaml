# Question: what if brokers are restarted while their old processes still run on the same directories?
#
# A scheduler takes a broker for dead: it hangs, or does not answer, or merely stands behind a cut network. The new
# process finds the directory locked and must not touch it, however often it is started, and the old one goes on as
# if nothing were. When that has ended at last, however it ended, the next attempt succeeds.
apiVersion: waggle/v1alpha1
name: old-process-still-runs
question: What if brokers are restarted while their old processes still run on the same directories?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 20s, fault: broker.duplicate, target: { leaderOf: 1 }, for: 17s }
  - { at: 55s, fault: disk.slow, target: all, latency: 10ms, operations: sync, for: 30s }
  - { at: 60s, fault: broker.pause, target: all, for: 10s }
  - { at: 62s, fault: broker.duplicate, target: all, oldHears: answers, for: 20s }
  - { at: 100s, fault: network.partition, target: { leaderOf: 1 }, for: 20s }
  - { at: 101s, fault: broker.duplicate, target: { leaderOf: 1 }, for: 40s }
  - { at: 160s, fault: broker.duplicate, target: { followerOf: 1 }, for: 30s }
  - { at: 170s, fault: broker.kill, target: { followerOf: 1 }, for: 5s }
  - { at: 200s, fault: broker.duplicate, target: { leaderOf: 2 }, for: 20s }
  - { at: 205s, fault: cluster.powerLoss, for: 3s }
expect:
  - { that: reached, event: broker.refused, min: 12 }
  - { that: reached, event: broker.restart, min: 6 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
