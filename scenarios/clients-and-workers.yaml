# Clients that wait for each response and retry after two seconds, a rising rate, bursts, and workers
# that complete their jobs late or never.
apiVersion: waggle/v1alpha1
name: clients-and-workers
question: Do instances and jobs match the responses that clients got, when requests are retried and workers fail?
cluster: { preset: small, costs: fast, version: generic, partitions: 3 }
anyMoment: off
workload:
  - { process: one-task, clients: 8, think: 200ms, timeout: 2s, retries: 3, until: 1m,
      workers: { count: 2, jobsPerRequest: 8, timeout: 8s, slow: 5%, slowBy: 10s, crash: 1%, failures: 2% } }
  - { process: one-task, rate: { from: 1/s, to: 40/s, over: 40s }, burst: { size: 50, every: 10s }, until: 1m }
exporters:
  - { id: first, type: recorder }
nemesis: { from: 5s, until: 55s, every: { mean: 8s }, weights: { broker.kill: 2, network.partition: 2, network.loss: 2, network.duplicate: 1 } }
