# Question: does a rolling restart lose or duplicate records?
#
# Graceful stops close the exporters, so acknowledgements of the last bulk count. What a new leader
# repeats is what was acknowledged since the positions were last distributed, at most 15 s.
apiVersion: waggle/v1alpha1
name: rolling-restart
question: Does a rolling restart lose or duplicate records?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
duration: 4m
workload:
  - { process: one-task, rate: 15/s }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 30s, fault: broker.stop, target: { broker: 0 }, for: 20s }
  - { after: { previous: recovered }, fault: broker.stop, target: { broker: 1 }, for: 20s }
  - { after: { previous: recovered }, fault: broker.stop, target: { broker: 2 }, for: 20s }
expect:
  - { that: reached, event: broker.restart, min: 3, max: 3 }
  - { that: duplicates.ratio, exporter: prompt, max: 25% }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
