# Question: do all invariants hold when clients use wrong keys and repeat requests, and many jobs time out at once?
#
# Clients use keys of completed entities, other instances and other partitions, and retry requests
# that got no response. Workers activate up to 256 jobs and crash, so more jobs expire at once than
# a leader times out in one batch. Each burst exceeds the limit on requests in flight.
apiVersion: waggle/v1alpha1
name: nemesis-clients
question: Do all invariants hold when clients use wrong keys and repeat requests, and many jobs time out at once?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  logSegmentSize: 64KiB
  snapshotChunkSize: 4KiB
  flowControl: { request: { fixed: { limit: 120 } } }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 2m, mistakes: 100%, failures: 5%, cancels: 3%, timeout: 3s, retries: 2,
      workers: { count: 2, jobsPerRequest: 256, timeout: 8s, slow: 2%, slowBy: 9s, crash: 0.5% } }
  - { process: one-task, burst: { size: 400, every: 50s }, retries: 4, until: 2m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 10s
  until: 2m
  every: { mean: 12s }
  weights:
    broker.kill: 3
    broker.stop: 1
    broker.powerLoss: 2
    cluster.powerLoss: 1
    broker.wipe: 2
    network.partition: 3
    network.loss: 3
    network.duplicate: 2
    network.reorder: 1
    clock.jump: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
