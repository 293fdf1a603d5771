# Question: do clients find the leader again after asking brokers that hold no replica?
#
# The leader stands still for longer than a request may take, so clients ask elsewhere, and its disk is
# full for a while. Brokers without a replica of the partition must say so at once. When they kept
# silent, each cost ten seconds, and the leader got no command long after it could take them again.
apiVersion: waggle/v1alpha1
name: full-disk-beside-brokers-without-a-replica
question: Do clients find the leader again after asking brokers that hold no replica?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 7, partitions: 1, replicationFactor: 1, disk: { size: 64MiB, sync: 10ms } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 3m }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 20s, do: pauseProcessing }
  - { at: 32s, do: resumeProcessing }
faults:
  - { at: 25s, fault: disk.full, target: { leaderOf: 1 }, for: 25s, free: 4MiB }
expect:
  - { that: reached, event: processing.paused, min: 1 }
  - { that: reached, event: processing.resumed, min: 1 }
seeds: { demo: 2, ci: 10, nightly: 100 }
