# Question: do processes stay consistent when clients' commands come between the engine's own?
#
# With one command in a batch, every follow-up command waits in the log, and a failover can come at any step.
apiVersion: waggle/v1alpha1
name: nemesis-small-batches
question: Do processes stay consistent when clients' commands come between the engine's own?
cluster: { preset: small, costs: fast, version: generic,
  partitions: 2, maxCommandsInBatch: 1, network: { latency: { base: 10ms, jitter: 20ms } } }
anyMoment: off
processes: [{ bpmn: shipment.bpmn }]
workload:
  - { process: shipment, rate: 30/m, until: 40s, cancels: 20%, failures: 20%, errors: 10%, mistakes: 50% }
exporters: [{ id: recorder, type: recorder }]
nemesis:
  from: 3s
  until: 40s
  every: { mean: 10s }
  weights: { broker.kill: 4, network.partition: 3, network.duplicate: 2, processing.pause: 2 }
seeds: { demo: 1, ci: 20, nightly: 3000 }
