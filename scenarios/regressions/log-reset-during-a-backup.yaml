# Question: can a backup be completed although the log that it saves was reset meanwhile?
#
# The leader is cut off while its backup waits for the store. A slow call to the sink delays the
# closing of its services, so the new leader's snapshot arrives first. The store returns a moment
# later, when the segments' names belong to the new log.
apiVersion: waggle/v1alpha1
name: log-reset-during-a-backup
question: Can a backup be completed although the log that it saves was reset meanwhile?
verify: brief
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  backup: { store: simulated }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 5/s, until: 60s }]
faults:
  - { at: 16s, fault: store.away, for: 14s }
  - { at: 16s, fault: sink.slow, latency: 40s, for: 1s }
  - { after: { event: checkpoint.created, delay: 500ms }, fault: network.partition, between: [[0], [1, 2]], for: 17s }
steps:
  - { at: 17s, do: takeBackup, backup: 1 }
  - { at: 33s, do: takeSnapshot }
expect:
  - { that: reached, event: snapshot.received }
tolerate:
  - { untested: failed-step, reason: the backup is meant to be abandoned }
seeds: { demo: 2, ci: 4, nightly: 50 }
