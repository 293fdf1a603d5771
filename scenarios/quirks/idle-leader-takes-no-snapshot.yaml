# Question: what if a leader is elected while its disk is full?
#
# A sink is away until the disk is full, the leader dies meanwhile, then the sink comes back. In Zeebe 8.6
# the first snapshot of a new leader waits for the next commit. Below the watermark of processing it takes no
# commands, so nothing is ever committed, nothing snapshotted and nothing cut. As documented the cluster
# gets out by itself.
apiVersion: waggle/v1alpha1
name: idle-leader-takes-no-snapshot
question: What if a leader is elected while its disk is full?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, disk: { size: 16MiB }, quirks: [idle-leader-takes-no-snapshot] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 10m }
exporters:
  - { id: slow, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
faults:
  - { at: 30s, fault: sink.down, exporter: slow, for: 7m }
  - { at: 6m, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: processing.paused, min: 3 }
  - { that: violation, invariant: liveness, because: "a leader on a full disk commits nothing, and waits for a commit to take a snapshot" }
