# Question: is a deposed leader harmless while it waits for an exporter call to return?
#
# Its services close in order, the exporters first; a flush that takes seconds keeps the stream processor
# open meanwhile. It then saw commands of the next leader and wrote behind positions that were taken.
apiVersion: waggle/v1alpha1
name: deposed-leader-with-slow-exporter
question: Is a deposed leader harmless while it waits for an exporter call to return?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 20/m, until: 1m }]
exporters:
  - { id: slow, type: recorder, args: { bulk: { size: 2000, delay: 1 } }, sink: { latency: 20s } }
faults:
  - { after: { event: exporter.flush, exporter: slow, nth: 2 }, fault: network.partition, target: { leaderOf: 1 }, for: 12s }
expect:
  - { that: reached, event: role.leader, min: 1 }
seeds: { demo: 2, ci: 50, nightly: 2000 }
