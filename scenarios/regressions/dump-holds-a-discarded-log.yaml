# The first restore leaves the topic as it is, so the dump has two different records for some positions.
apiVersion: waggle/v1alpha1
name: dump-holds-a-discarded-log
question: Can a topic go back to a dump that still has records of a log which an earlier restore discarded?
cluster: { preset: small, costs: fast, version: generic, backup: { store: simulated } }
anyMoment: off
verify: brief
workload: [{ process: one-task, rate: 1/s, until: 40s }]
services: [{ id: events, type: topic }]
exporters: [{ id: messages, type: recorder, sink: { service: events } }]
steps:
  - { at: 3s, do: takeBackup, backup: 1 }
  - { at: 10s, do: restoreBackup }
  - { at: 25s, do: dumpSinks }
  - { at: 27s, do: takeBackup, backup: 2 }
  - { at: 35s, do: restoreBackup, sinks: dump }
expect:
  - { that: reached, event: backup.restored, min: 2 }
seeds: { demo: 1, ci: 3, nightly: 100 }
