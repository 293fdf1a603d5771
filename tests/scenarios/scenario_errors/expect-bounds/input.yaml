apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
expect:
  - { that: logBytes, at: start, max: 1MiB }
  - { that: duplicates.ratio, exporter: mine }
  - { that: duplicates.ratio, min: 3%, max: 2% }
