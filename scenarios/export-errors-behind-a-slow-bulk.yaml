# Question: is an exporter unaffected while the next exporter in the list fails?
#
# The first keeps records for longer than the back-off, so nothing but the director's own memory of
# whose turn it is keeps it from being called again with the record that the second refuses.
apiVersion: waggle/v1alpha1
name: export-errors-behind-a-slow-bulk
question: Is an exporter unaffected while the next exporter in the list fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 3m }
exporters:
  - { id: keeps, type: recorder, args: { bulk: { size: 5000, delay: 25 } } }
  - { id: refused, type: recorder }
faults:
  - { at: 20s, fault: exporter.error, exporter: refused, for: 10s }
  - { at: 60s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 80s, fault: exporter.error, exporter: refused, for: 10s }
  - { at: 120s, fault: exporter.error, exporter: refused, for: 10s }
seeds: { demo: 2, ci: 20, nightly: 500 }
