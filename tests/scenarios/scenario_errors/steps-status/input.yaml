apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
steps:
  - { at: 20s, do: partitionStatus, partition: 1 }
  - { at: 20s, do: prepareUpgrade, exporter: mine }
  - { at: 20s, do: exporterStatus, target: { broker: 1 } }
expect:
  - { that: answer, step: 1, status: 600 }
  - { that: answer, status: 200 }
  - { that: answer, step: 0 }
  - { that: answer, step: 1, min: 3, max: 2 }
