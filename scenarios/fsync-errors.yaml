# Question: is anything acknowledged that a disk with failing syncs did not keep?
#
# First a follower's disk fails half of its syncs for ten seconds, then the leader's fails all of them, and what was
# to be made durable may be gone. The power goes at the moment at which a sync has lost something, before anybody can
# write it again, so that it is lost for good; and later at random. Then syncs take 300 ms.
#
# If all of the follower's syncs failed, it would only repeat one write, which the first failure may have stored.
apiVersion: waggle/v1alpha1
name: fsync-errors
question: Is anything acknowledged that a disk with failing syncs did not keep?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 15/s, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 20s, fault: disk.syncError, target: { followerOf: 1 }, probability: 50%, for: 10s }
  - { after: { event: disk.syncLost }, fault: broker.powerLoss, for: 10s }
  - { at: 45s, fault: broker.powerLoss, target: random, for: 10s }
  - { at: 80s, fault: disk.syncError, target: { leaderOf: 1 }, probability: 100%, for: 10s }
  - { at: 105s, fault: broker.powerLoss, target: random, for: 10s }
  - { at: 140s, fault: disk.slow, target: { leaderOf: 1 }, latency: 300ms, operations: sync, for: 30s }
expect:
  - { that: reached, event: disk.syncLost, min: 1 }
  - { that: reached, event: role.leader, min: 1, max: 8 }
  - { that: reached, event: broker.restart, min: 3 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
