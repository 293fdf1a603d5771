# Question: do instances with timers, user tasks, messages and boundary events survive mistaken clients?
#
# At any moment, a command with a wrong key may complete a user task, fail a job or cancel an
# instance that another client is working on. It may also arrive long after that entity has ended.
apiVersion: waggle/v1alpha1
name: nemesis-strays
question: Do timers, user tasks, messages and boundary events survive clients with wrong keys?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
processes:
  - id: claim
    steps:
      - { task: check, retries: 2, boundary: [{ timer: slow, after: 4s, interrupting: false, steps: [{ task: remind }] }] }
      - { user: approve }
      - { message: paid, key: claimId }
      - { timer: archive, after: 2s }
workload:
  - { process: claim, rate: 1/s, until: 2m, mistakes: 100%, failures: 5%, cancels: 3%,
      workers: { timeout: 10s, slow: 5%, slowBy: 12s, crash: 1% } }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 10s
  until: 2m
  every: { mean: 12s }
  weights:
    broker.kill: 3
    broker.powerLoss: 2
    cluster.powerLoss: 1
    network.partition: 3
    network.loss: 2
    network.duplicate: 2
    clock.jump: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
