apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: sink, type: recorder }]
expect:
  - { that: duplicates }
  - { that: duplicates.ratio, exporter: sink }
  - { that: logBytes, at: middle, max: 1MiB }
  - { that: violation, invariant: ack-soundness }
  - { that: reached }
  - { that: logBytes, min: 2MiB, max: 1MiB }
  - { max: 2% }
