# Question: what if brokers are restarted while their disks are full?
#
# Leaders die every 40 s while an exporter lags, so that hardly any snapshot is taken and the log fills
# the disk. In Zeebe 8.6 replay stands still below the watermark of processing, too: whoever starts
# there has no state to snapshot, so nothing is cut and no command is ever taken again. As documented
# replay goes on, and the cluster gets out by itself (scenarios/failover-with-export-lag.yaml).
apiVersion: waggle/v1alpha1
name: full-disk-stops-replay
question: What if brokers are restarted while their disks are full?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 4m, quirks: [full-disk-stops-replay] }
anyMoment: off
workload:
  - { process: one-task, rate: 32/s, until: 4m }
exporters:
  - { id: slow, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 100ms } }
  - { id: prompt, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
faults:
  - { at: 40s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 80s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 120s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 160s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 200s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 230s, fault: cluster.powerLoss, for: 5s }
expect:
  - { that: reached, event: processing.paused, min: 1 }
  - { that: violation, invariant: liveness, because: "a replica that starts on a full disk never takes a snapshot" }
