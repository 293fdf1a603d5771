# Question: what does a restart of all brokers during a soft pause cost?
#
# While exporting is soft-paused records go on to the sinks but no position moves, so that a backup can rely on
# it. The pause must hold over the restart; everything since the pause is exported again after it, and after
# the resume the log must shrink.
apiVersion: waggle/v1alpha1
name: soft-pause-restart-resume
question: What does a restart during a soft pause cost?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 15/s, until: 5m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 60s, fault: exporting.softPause, for: 2m }
  - { at: 120s, fault: cluster.powerLoss, for: 5s }
expect:
  - { that: reached, event: exporting.paused, min: 3 }
  - { that: logBytes, per: replica, at: peak, min: 20MiB }
  - { that: reached, event: broker.restart, min: 3 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
