# Question: does a process modelled in BPMN run correctly under many random faults?
apiVersion: waggle/v1alpha1
name: loans
question: Does a process modelled in BPMN run correctly under many random faults?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
processes:
  - { bpmn: loan.bpmn }
workload:
  - { process: loan, rate: 4/s, until: 3m, cancels: 3%, errors: 3%, failures: 3%, variables: 2KiB }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
nemesis:
  from: 10s
  until: 3m
  every: { mean: 12s }
  weights:
    broker.kill: 4
    broker.powerLoss: 2
    cluster.powerLoss: 1
    network.partition: 3
    network.loss: 2
    network.duplicate: 2
    clock.jump: 1
seeds: { demo: 2, ci: 50, nightly: 5000 }
