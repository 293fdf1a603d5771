# Removing more than a hundred segments fills the journal of the file system. That makes the next
# snapshot, and the removal of the reported one, durable before the step that stores it has ended.
apiVersion: waggle/v1alpha1
name: compaction-during-the-next-snapshot
question: May a compaction rely on a snapshot that the next one is just replacing?
duration: 26s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 10/s, until: 26s, variables: 15000B }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 24s, do: takeSnapshot }
  - { at: 24005ms, do: takeSnapshot }
  - { at: 24010ms, do: takeSnapshot }
seeds: { demo: 1, ci: 3, nightly: 20 }
