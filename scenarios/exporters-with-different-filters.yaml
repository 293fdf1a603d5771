# Question: does each exporter receive exactly what its own filter accepts, across failovers?
#
# Positions move by acknowledgements and by skips, and the two meet: a skip may not pass a record that is
# still in a bulk (bug-E07), and the reader's own filter is the union of all. One exporter takes nothing
# that ever happens.
apiVersion: waggle/v1alpha1
name: exporters-with-different-filters
question: Does each exporter receive exactly what its own filter accepts, across failovers?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 15/s, until: 3m, failures: 5% }
exporters:
  - { id: jobs, type: recorder, args: { bulk: { size: 50, delay: 2 }, filter: { valueTypes: [JOB] } } }
  - { id: commands, type: recorder, args: { filter: { recordTypes: [COMMAND] } } }
  - { id: incidents, type: recorder, args: { bulk: { size: 10, delay: 20 }, filter: { recordTypes: [EVENT], valueTypes: [INCIDENT] } } }
  - { id: nothing, type: recorder, args: { filter: { valueTypes: [ESCALATION] } } }
  - { id: all, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
faults:
  - { at: 50s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { at: 100s, fault: broker.powerLoss, target: { leaderOf: 2 }, for: 20s }
  - { after: { event: exporter.flush, exporter: incidents, nth: 5 }, fault: broker.stop, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: reached, event: broker.restart, min: 3 }
  - { that: reached, event: exporter.flush, exporter: incidents, min: 5 }
  - { that: duplicates.ratio, exporter: nothing, max: 0% }
  - { that: logBytes, per: replica, at: end, max: 4MiB }
tolerate:
  - { untested: idle-exporter, exporter: nothing, reason: its filter accepts no record of this workload }
