# Question: do listeners, compensation and ad-hoc sub-processes stay consistent under random faults?
#
# They are nested in multi-instance activities and calls. Small batches let a failover or a client come between their steps.
apiVersion: waggle/v1alpha1
name: nemesis-listeners
question: Do listeners, compensation and ad-hoc sub-processes stay consistent under random faults?
cluster: { preset: small, costs: fast,
  version: "8.8", maxCommandsInBatch: 2, distributionInterval: 1s, network: { latency: { base: 5ms, jitter: 10ms } } }
anyMoment: off
processes:
  - bpmn: festival.bpmn
  - { id: ping, steps: [] }
workload:
  - { process: festival, rate: 30/m, until: 50s, trickle: 4s, cancels: 15%, failures: 5%, errors: 2%, mistakes: 30%, workers: { timeout: 5s } }
  - { process: ping, rate: 1/m, until: 1s }
  - { process: ping, rate: 1/m, until: 1s }
exporters: [{ id: recorder, type: recorder }]
nemesis:
  from: 3s
  until: 50s
  every: { mean: 10s }
  weights:
    broker.kill: 4
    broker.powerLoss: 2
    cluster.powerLoss: 1
    network.partition: 3
    network.loss: 2
    network.duplicate: 2
    clock.jump: 1
    processing.pause: 1
    exporter.error: 1
seeds: { demo: 2, ci: 20, nightly: 5000 }
