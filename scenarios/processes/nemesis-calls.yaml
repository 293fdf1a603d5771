# Question: do called instances end with their callers, and are variables propagated, under random faults?
#
# Errors and escalations cross the call outwards; timers and cancellations cross it inwards.
apiVersion: waggle/v1alpha1
name: nemesis-calls
question: Do called instances end with their callers, and are variables propagated, under random faults?
cluster: { preset: small, costs: fast, version: generic, distributionInterval: 1s }
anyMoment: off
processes:
  - bpmn: shipment.bpmn
    answers:
      - { for: shipment, variables: { parcels: [{ weight: 2 }] }, weight: 4 }
      - { for: shipment, variables: { parcels: [{ weight: 40 }, { weight: 0 }] } }
  - bpmn: shipment.bpmn
    process: parcel
    answers:
      - { for: print, variables: { barcode: A1 }, weight: 8 }
      - { for: print, error: LOST }
      - { for: print, incident: true }
      - { for: print, after: 8s }
  - { id: ping, steps: [] }
workload:
  - { process: shipment, cancels: 20%, rate: 30/m, until: 70s, trickle: 4s, workers: { timeout: 5s } }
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
