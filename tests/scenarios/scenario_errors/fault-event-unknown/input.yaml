apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: sink, type: recorder }]
faults:
  - { after: { event: exporter.exprt }, fault: broker.kill }
  - { after: { event: exporter.ack, exporter: snk }, fault: broker.kill }
  - { after: { event: role.leader, exporter: sink }, fault: broker.kill }
  - { after: { event: exporter.ack, nth: 0 }, fault: broker.kill }
