# The exporter is disabled only after the backup. The restore enables it again and takes its sink back
# to a dump, so it must store the records after the dump once more. It drops one of them.
apiVersion: waggle/v1alpha1
name: loss-after-restoring-a-disabled-exporter
question: Is a lost record reported if the exporter was disabled between the backup and the restore?
cluster: { preset: small, costs: fast, version: generic, logSegmentSize: 64KiB, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 10s }]
exporters:
  - { id: bad, type: faulty, args: { mode: loses, from: 22s, nth: 25, filter: { recordTypes: [EVENT], valueTypes: [JOB] } } }
steps:
  - { at: 3s, do: takeSnapshot }
  - { at: 5s, do: dumpSinks }
  - { at: 18s, do: takeBackup, backup: 1 }
  - { at: 21s, do: disableExporter, exporter: bad }
  - { at: 23s, do: restoreBackup, sinks: dump }
expect:
  - { that: violation, invariant: ack-soundness, exporter: bad, blame: plugin, because: "it acknowledges what it did not store" }
  - { that: violation, invariant: export-at-least-once, exporter: bad, blame: plugin, because: "one document is missing" }
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "one document is missing" }
seeds: { demo: 1, ci: 5, nightly: 10 }
