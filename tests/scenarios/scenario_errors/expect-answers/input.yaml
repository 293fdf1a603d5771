apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
expect:
  - { that: answer, step: 1, status: 204 }
  - { that: answer, step: 2 }
  - { that: answer, step: 3, status: 200 }
  - { that: answer, step: 4 }
steps:
  - { at: 10s, do: pauseExporting }
  - { at: 20s, do: resumeExporting, partition: 1 }
  - { at: 20s, do: rebalance, target: { broker: 1 } }
