# Question: what does a soft pause cost an exporter that has acknowledged nothing yet?
#
# `late` is enabled at run time. In Zeebe 8.6 its position is -1 then (enabled-exporter-pins-log), and resuming from a soft
# pause makes it 0, though nothing was acknowledged. -1 means: from the first record that there is. 0 means: from record
# 1, and that has been cut from the log long ago: no later director can start, nothing is exported any more.
apiVersion: waggle/v1alpha1
name: resume-makes-zero
question: What does a soft pause cost an exporter that has acknowledged nothing yet?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, quirks: [resume-makes-zero, enabled-exporter-pins-log] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 4m }
exporters:
  - { id: prompt, type: recorder }
  - { id: late, type: recorder, args: { bulk: { size: 100000, delay: 100 } } }
steps:
  - { at: 2s, do: disableExporter, exporter: late }
  - { at: 150s, do: enableExporter, exporter: late }
  - { at: 155s, do: softPauseExporting }
  - { at: 158s, do: resumeExporting }
faults:
  - { at: 180s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: reached, event: log.compacted, min: 3, because: "the log begins later than with record 1" }
  - { that: violation, invariant: liveness, because: "no director finds record 0 or 1" }
  - { that: violation, invariant: export-at-least-once, because: "nothing is exported any more" }
tolerate:
  - { invariant: retention, blame: engine, max: 6, reason: "nothing is acknowledged any more, so nothing is cut" }
seeds: { demo: 1, ci: 5, nightly: 50 }
