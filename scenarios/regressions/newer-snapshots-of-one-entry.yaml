apiVersion: waggle/v1alpha1
name: newer-snapshots-of-one-entry
verify: brief
question: May a transfer start again for each newer snapshot, if all of them are of the same entry?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  snapshotChunkSize: 1KiB
  network: { latency: { base: 50ms } }
anyMoment: off
processes:
  - { id: waits, steps: [{ timer: wait, after: 30s }, { timer: again, after: 25s }] }
workload:
  - { process: one-task, rate: 5/s, until: 60s }
  - { process: waits, rate: 2/s, until: 10s, variables: 8KiB }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 2s, fault: broker.kill, target: { followerOf: 1 }, for: 33s }
  - { at: 30s, fault: exporting.softPause, for: 25s }
steps:
  - { at: 33s, do: takeSnapshot }
  - { at: 39s, do: takeSnapshot }
  - { at: 41s, do: takeSnapshot }
  - { at: 43s, do: takeSnapshot }
  - { at: 45s, do: takeSnapshot }
  - { at: 47s, do: takeSnapshot }
  - { at: 49s, do: takeSnapshot }
expect:
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 1, ci: 5, nightly: 50 }
