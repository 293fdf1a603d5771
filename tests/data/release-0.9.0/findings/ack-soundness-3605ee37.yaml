apiVersion: waggle/v1alpha1
name: "ack-soundness-3605ee37"
question: "Is ack-soundness still violated? Inputs: no fault"
cluster:
  brokers: 1
  partitions: 1
  replicationFactor: 1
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
  - { process: "one-task", burst: { size: 1, every: 1s }, from: 0ns, until: 1s, failures: 0.0000%, variables: 0B }
exporters:
  - id: "mine"
budget: keep
verify: brief
seeds: { demo: 3, ci: 50, nightly: 5000, finding: 74 }
