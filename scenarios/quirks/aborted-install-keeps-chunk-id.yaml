# Question: does a snapshot ever arrive if its transfer was aborted after the first chunk?
#
# Messages come twice and late, so the receiver meets a chunk that it does not expect and drops what it
# has. Zeebe 8.6 still remembers the last chunk then. If that is chunk 0, it is answered OK but not stored
# when the leader begins again, the next one does not fit, and so on until the role changes. One broker is cut off until
# it needs a snapshot of each of its six partitions, so that this happens to one of them whatever the seed.
apiVersion: waggle/v1alpha1
name: aborted-install-keeps-chunk-id
question: Does a snapshot ever arrive if its transfer was aborted after the first chunk?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 6
  replicationFactor: 3
  logSegmentSize: 64KiB
  snapshotChunkSize: 1KiB
  network: { duplicate: 50%, reorder: 50% }
  quirks: [aborted-install-keeps-chunk-id, late-chunk-aborts-install]
anyMoment: off
workload:
  - { process: one-task, rate: 40/s, until: 200s, variables: 1KiB }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 5s, fault: network.partition, target: { broker: 2 }, direction: both, for: 125s }
expect:
  - { that: violation, invariant: snapshot-install, because: "the transfer begins again and again" }
tolerate:
  - { invariant: liveness, blame: engine, max: 6, reason: "in some seeds nothing ends the loop, and the replica stays behind" }
  - { invariant: retention, blame: engine, max: 20, reason: "what the replica does not get it cannot compact either" }
