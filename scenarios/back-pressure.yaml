# Bursts exceed what a partition with slow disks can process. The leader rejects requests above its
# limit, which adapts to their latency, and clients back off and retry.
apiVersion: waggle/v1alpha1
name: back-pressure
question: Does a rejected request leave no trace, and does existing work continue under backpressure?
cluster:
  preset: small
  costs: fast
  version: generic
  partitions: 2
  network: { duplicate: 1% }
  disk: { sync: 20ms }
  flowControl: { request: { algorithm: aimd, aimd: { requestTimeout: 200ms, initialLimit: 20, maxLimit: 100 } } }
anyMoment: off
workload:
  - { process: one-task, burst: { size: 300, every: 10s }, retries: 8, timeout: 5s, until: 2m,
      workers: { count: 4, jobsPerRequest: 64 } }
  - { process: one-task, clients: 20, think: 100ms, retries: 3, until: 2m }
exporters:
  - { id: first, type: recorder }
faults:
  - { at: 25s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 55s, fault: disk.slow, target: { leaderOf: 2 }, for: 20s }
  - { at: 90s, fault: network.partition, target: { leaderOf: 1 }, for: 8s }
