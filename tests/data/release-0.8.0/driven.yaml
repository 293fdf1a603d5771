apiVersion: waggle/v1alpha1
name: "orders"
cluster:
  brokers: 3
  partitions: 2
  replicationFactor: 3
  version: "8.10"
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
  backup: { store: simulated, latency: { base: 20ms, jitter: 10ms }, bandwidth: 100MiB, continuous: false }
  costs: default
  clockSkew: 0ns
workload:
  - { process: "one-task", rate: 36000/h, from: 0ns, until: 1m, failures: 0.0000%, variables: 0B }
exporters:
  - id: "mine"
    path: ./libmine.so
    sink: { latency: { base: 100us, jitter: 0ns } }
    args: {"batch":10}
faults:
  - fault: broker.kill
    at: 2141761us
    target: { leaderOf: 1 }
    for: 10s
budget: keep
duration: 33s
seeds: { demo: 3, ci: 50, nightly: 5000 }
origin: { scenario: "orders.yaml", workingDirectory: "../../.." }
