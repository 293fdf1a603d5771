# Question: does a replica notice that the snapshot holding all of its state is corrupt?
#
# A follower is given a snapshot, behind which its log is empty or begins anew, and dies; bits of the snapshot flip
# meanwhile. As documented it finds the damage and stays away until an operator wipes it (event `partition.failed`).
# In Zeebe 8.6 an empty log behind a snapshot that is not valid is taken for an install cut short: the replica
# starts anew, forgets what it has acknowledged, and votes and acknowledges as if nothing were. No judge can object as
# long as the two others hold everything: the harm is that a majority is one disk less than anybody knows.
apiVersion: waggle/v1alpha1
name: damaged-snapshot-starts-empty
question: Does a replica notice that the snapshot holding all of its state is corrupt?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, quirks: [damaged-snapshot-starts-empty] }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 100s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 5s, fault: broker.kill, target: { followerOf: 1 }, for: 125s }
  - { after: { event: snapshot.received }, fault: disk.bitRot, file: snapshot, bits: 4, for: 12s }
expect:
  - { that: reached, event: snapshot.received, min: 2 }
  - { that: reached, event: partition.failed, max: 0 }
