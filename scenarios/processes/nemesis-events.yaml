# Question: do messages, signals and timers start, route and interrupt instances under random faults?
#
# Instances that the timer starts have no correlation key: an incident, which a client repairs.
apiVersion: waggle/v1alpha1
name: nemesis-events
question: Do messages, signals and timers start, route and interrupt instances under random faults?
cluster: { preset: small, costs: fast, version: generic, partitions: 2, distributionInterval: 1s }
anyMoment: off
processes:
  - bpmn: auction.bpmn
    answers: [{ for: closing, never: true }]
  - { id: ping, steps: [] }
workload:
  - { process: auction, cancels: 10%, rate: 30/m, until: 70s, trickle: 4s, workers: { timeout: 5s } }
  # Once all is healed workloads take turns: these keep that part of the run cheap.
  - { process: ping, rate: 1/m, until: 1s }
  - { process: ping, rate: 1/m, until: 1s }
exporters: [{ id: recorder, type: recorder }]
nemesis:
  from: 3s
  until: 70s
  every: { mean: 10s }
  weights:
    broker.kill: 4
    broker.powerLoss: 2
    cluster.powerLoss: 1
    network.partition: 3
    network.loss: 2
    network.duplicate: 2
    clock.jump: 1
    exporter.error: 1
seeds: { demo: 2, ci: 30, nightly: 7000 }
