apiVersion: waggle/v1alpha1
name: gateways
processes: [{ bpmn: gateways.bpmn }]
workload: [{ process: p, rate: 1/s, until: 2s }]
exporters: [{ id: archive, type: recorder }]
verify: brief
cluster: { brokers: 1, replicationFactor: 1 }
expect: [{ that: violation, invariant: ack-soundness, because: only a failed run keeps its recording }]
