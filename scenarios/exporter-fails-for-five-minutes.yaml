# Question: does a five-minute sink outage cost anything besides time and disk space?
#
# Export calls fail from 30 s to 330 s, with back-offs of 2, 4, 8, 10, 10 ... s. The healthy exporter waits as
# well: a record goes to all before the next one is read. A leader dies in the middle, so the new one
# begins where the positions were distributed, and fails on.
apiVersion: waggle/v1alpha1
name: exporter-fails-for-five-minutes
question: Does a five-minute sink outage cost anything besides time and disk space?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 10/s, until: 6m }
exporters:
  - { id: failing, type: faulty, args: { mode: fails, from: 30s, mendAfter: 330s } }
  - { id: healthy, type: recorder }
faults:
  - { at: 3m, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: exporter.error, min: 25, max: 50, because: the back-off is capped at ten seconds }
  - { that: duplicates.ratio, exporter: failing, max: 1% }
  - { that: logBytes, per: replica, at: peak, min: 8MiB }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
