# Question: does the run also wait for a backlog when an exporter must receive only part of it?
#
# The load is three times what the slow exporters take. Close to its end one of them is disabled and enabled
# again: it is owed only what comes from then on, but goes on where its director was reading, far behind, and
# gets all that is left. That takes more than five minutes, and becomes less all the time: nobody is to blame.
apiVersion: waggle/v1alpha1
name: backlog-of-an-enabled-exporter
question: Does the run also wait for a backlog when an exporter must receive only part of it?
cluster: { preset: small, costs: fast, version: generic, brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 8m }]
exporters:
  - { id: one, type: recorder, args: { bulk: { size: 1 } }, sink: { latency: 20ms } }
  - { id: other, type: recorder, args: { bulk: { size: 1 } }, sink: { latency: 20ms } }
faults:
  - { at: 469s, fault: exporter.disable, exporter: one, for: 2s }
  - { at: 475s, fault: exporter.disable, exporter: other, for: 2s }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 50 }
