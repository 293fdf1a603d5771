# Question: do loops, decisions and inclusive gateways complete under random faults?
#
# A reader who never answers is waited for a week; then the join has to go on without that path.
apiVersion: waggle/v1alpha1
name: nemesis-loops
question: Do loops, decisions and inclusive gateways complete under random faults?
cluster: { preset: small, costs: fast, version: generic, distributionInterval: 1s }
anyMoment: off
processes:
  - bpmn: review.bpmn
    answers:
      - { for: risk, variables: { risk: high }, weight: 3 }
      - { for: risk, variables: { risk: none } }
      - { for: read, weight: 5 }
      - { for: read, never: true }
  - { id: ping, steps: [] }
workload:
  - { process: review, cancels: 10%, failures: 5%, rate: 30/m, until: 70s, trickle: 4s, workers: { timeout: 5s } }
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
