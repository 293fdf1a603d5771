# The remaining majority includes a follower with a snapshot and an empty log.
apiVersion: waggle/v1alpha1
name: leader-lost-after-a-transfer
question: Is a leader elected if one of the two remaining replicas has just received a snapshot?
heal: coreFirst
verify: brief
cluster: { preset: small, costs: fast, version: generic, snapshotChunkSize: 1KiB }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 18s, do: takeSnapshot }
faults:
  - { at: 2s, for: 18s, fault: broker.kill, target: { broker: 2 } }
  - { after: { event: snapshot.received }, for: 15s, fault: broker.kill, target: { broker: 0 } }
expect:
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 1, ci: 10, nightly: 200 }
