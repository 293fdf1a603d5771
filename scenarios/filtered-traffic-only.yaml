# Question: is the log compacted when an exporter's filter accepts none of the records?
#
# It never gets a record, so it never acknowledges one: its position must move by skips alone, or the log
# grows until the disk is full (issue 3166 of Zeebe).
apiVersion: waggle/v1alpha1
name: filtered-traffic-only
question: Is the log compacted when an exporter's filter accepts none of the records?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 30/s, until: 4m }
exporters:
  - { id: escalations, type: recorder, args: { bulk: { size: 100, delay: 1 }, filter: { valueTypes: [ESCALATION] } } }
faults:
  - { at: 130s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: exporter.export, max: 0 }
  - { that: reached, event: log.compacted, min: 3 }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
tolerate:
  - { untested: idle-exporter, exporter: escalations, reason: its filter accepts no record of this workload }
