# Question: which records are redelivered when the leader dies between export and acknowledgement?
#
# The recorder acknowledges in bulks. The leader dies in the middle of one, at an event and not at
# a time, so that the situation survives changes elsewhere. The new leader starts at the last
# position that was distributed to it, up to 15 s old: all since then is exported again.
apiVersion: waggle/v1alpha1
name: leader-killed-during-export
question: Which records are redelivered when the leader dies between export and acknowledgement?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 2m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { after: { event: exporter.export, exporter: bulky, nth: 31550 }, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { after: { event: exporter.flush, exporter: bulky, nth: 500 }, fault: broker.kill, target: { leaderOf: 2 }, for: 20s }
expect:
  - { that: reached, event: fault.begin, min: 2 }
  - { that: reached, event: broker.restart, min: 1 }
  - { that: duplicates.ratio, exporter: prompt, max: 60% }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
