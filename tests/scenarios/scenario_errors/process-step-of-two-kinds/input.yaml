apiVersion: waggle/v1alpha1
name: x
processes:
  - id: p
    steps:
      - { task: a, timer: b, after: 1s }
workload: [{ process: p, rate: 20/s, until: 1m }]
