# Question: do all invariants hold under many random faults, within the fault budget?
apiVersion: waggle/v1alpha1
name: nemesis
question: Do all invariants hold under many random faults, within the fault budget?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 4m, failures: 2% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: { base: 5ms, jitter: 10ms } } }
  - { id: prompt, type: recorder }
nemesis:
  from: 10s
  until: 4m
  every: { mean: 15s }
  strength: wide
  weights:
    broker.kill: 3
    broker.stop: 1
    broker.powerLoss: 2
    cluster.powerLoss: 1
    network.partition: 3
    network.loss: 2
    network.duplicate: 1
    network.reorder: 1
    exporter.error: 3
    sink.down: 2
seeds: { demo: 4, ci: 100, nightly: 10000 }
