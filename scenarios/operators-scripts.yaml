# Question: do an operator's scripts succeed while brokers and links fail?
#
# For `waggle live-api`, which the scripts call over HTTP. With `waggle run`, no script takes part.
apiVersion: waggle/v1alpha1
name: operators-scripts
question: Do an operator's scripts succeed while brokers and links fail?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, backup: { store: simulated, answers: zeebe-8.6 } }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 2m }
exporters:
  - { id: recorder, type: recorder }
nemesis:
  from: 5s
  until: 2m
  every: { mean: 15s }
  weights: { broker.kill: 2, network.partition: 2, store.slow: 1 }
seeds: { demo: 1, ci: 5, nightly: 100 }
