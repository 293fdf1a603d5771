# Question: does the cluster recover by itself when a sink outage lasts until the disk is full?
#
# 2021-06-08 and 2020-09 in Zeebe's chaos days. While the disk is full commands are refused; snapshots go on.
apiVersion: waggle/v1alpha1
name: sink-outage-until-disk-full
question: Does the cluster recover by itself when a sink outage lasts until the disk is full?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, disk: { size: 16MiB } }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 14m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 60s, fault: sink.down, exporter: bulky, for: 10m }
  - { at: 9m, fault: cluster.powerLoss, for: 5s }
expect:
  - { that: figure, name: processingRecoveryAfterEnd, max: 5m }
  - { that: reached, event: processing.resumed, min: 3 }
  - { that: reached, event: processing.paused, min: 3 }
  - { that: reached, event: log.compacted }
  - { that: logBytes, per: replica, at: end, max: 6MiB }
seeds: { demo: 2, ci: 10, nightly: 200 }
