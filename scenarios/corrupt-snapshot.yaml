# Question: is a replica with a corrupt snapshot kept from becoming leader?
#
# A broker is killed and bits of its snapshot flip. A damaged snapshot must never be used: the log in front of it
# is compacted, so the replica cannot start until an operator wipes it and it gets everything from the others.
apiVersion: waggle/v1alpha1
name: corrupt-snapshot
question: Is a replica with a corrupt snapshot kept from becoming leader?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 1m }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 5m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 200s, fault: disk.bitRot, target: { followerOf: 1 }, file: snapshot, where: flushed, bits: 8, process: killed }
  - { at: 260s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: partition.failed, min: 1 }
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: reached, event: snapshot.taken, min: 12 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
