# Two followers need a snapshot. The first dies while receiving it, and the majority needs the second.
apiVersion: waggle/v1alpha1
name: follower-lost-during-a-transfer
question: Does a transfer to a dead follower hold up the transfer to another?
heal: coreFirst
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 5, replicationFactor: 5, snapshotChunkSize: 1KiB }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 15s, do: takeSnapshot }
faults:
  - { at: 2s, for: 15s, fault: broker.kill, target: { broker: 3 } }
  - { at: 2s, for: 21s, fault: broker.kill, target: { broker: 4 } }
  - { after: { event: snapshot.chunk, nth: 2 }, for: 10s, fault: broker.kill, target: { broker: 3 } }
  - { at: 24s, for: 5s, fault: broker.kill, target: { broker: 2 } }
expect:
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: answer, step: 1, status: 0, because: a broker that is down must miss this snapshot }
seeds: { demo: 1, ci: 10, nightly: 200 }
