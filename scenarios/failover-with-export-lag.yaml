# Question: is anything lost when leaders die while an exporter lags far behind the log?
#
# The sink takes 200 ms for each bulk, so the log grows over several segments in front of the exporter, and
# snapshots and compaction meet a position that moves slowly. Power is cut, so what was not synced is gone.
apiVersion: waggle/v1alpha1
name: failover-with-export-lag
question: Is anything lost when leaders die while an exporter lags far behind the log?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 30/s, until: 4m }
exporters:
  - { id: slow, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 100ms } }
  - { id: prompt, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
faults:
  - { at: 40s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 80s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 120s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 160s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
  - { at: 200s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 15s }
expect:
  - { that: reached, event: broker.restart, min: 5 }
  - { that: logBytes, per: replica, at: peak, min: 16MiB }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
