# Question: does a follower continue if its log was compacted while its replay was paused?
#
# It gets a snapshot whose state is far ahead of the exporters. The entries between come afterwards, and nobody
# reads them: processing is paused from the moment of the snapshot. Meanwhile the exporter catches up, so that the
# follower cuts its log up to what the state holds. When processing is resumed, replay must begin there.
apiVersion: waggle/v1alpha1
name: replay-paused-behind-a-snapshot
question: Does a follower continue if its log was compacted while its replay was paused?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, snapshotPeriod: 1m, distributionInterval: 5s }
anyMoment: off
workload: [{ process: one-task, rate: 15/s, until: 280s }]
exporters: [{ id: late, type: recorder, args: { bulk: { size: 100000, delay: 20 } } }]
faults:
  - { at: 2s, fault: network.partition, target: { followerOf: 1 }, direction: both, for: 130s }
  - { after: { event: snapshot.installing }, fault: processing.pause, for: 80s }
expect:
  - { that: reached, event: snapshot.received, min: 1 }
  - { that: reached, event: processing.resumed, min: 1 }
seeds: { demo: 2, ci: 20, nightly: 200 }
