apiVersion: waggle/v1alpha1
name: "failover"
cluster:
  brokers: 3
  partitions: 1
  replicationFactor: 3
  behaviour: documented
  logSegmentSize: 1MiB
  snapshotChunkSize: 64KiB
  snapshotPeriod: 1m
  distributionInterval: 15s
  network: { latency: { base: 300us, jitter: 200us }, loss: 0.0000%, duplicate: 0.0000%, reorder: 0.0000% }
  disk:
    size: 64MiB
    freeSpace: { processing: 8MiB, replication: 4MiB }
    sync: 1ms
    writePerKiB: 1us
  costs: default
  clockSkew: 0ns
workload:
  - { process: "one-task", rate: 18000/h, from: 0ns, failures: 0.0000%, variables: 0B }
exporters:
  - id: "archive"
    type: "recorder"
    sink: { latency: { base: 100us, jitter: 0ns } }
    args: {}
faults:
  - fault: broker.kill
    at: 25s
    target: { leaderOf: 1 }
    for: 10s
expect:
  - that: figure
    name: lost
    min: 0
    max: 0
budget: keep
seeds: { demo: 3, ci: 50, nightly: 5000 }
