# Question: is corruption in the flushed log detected and never passed on?
#
# Bits of a follower's segments flip while its process is down. It must find them when it starts, and stay away
# until an operator wipes it.
apiVersion: waggle/v1alpha1
name: bit-rot-in-the-log
question: Is corruption in the flushed log detected and never passed on?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 50s, fault: disk.bitRot, target: { followerOf: 1 }, file: segment, where: flushed, bits: 16, process: killed }
  - { at: 120s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: partition.failed, min: 1 }
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
