apiVersion: waggle/v1alpha1
name: x
processes:
  - id: p
    steps:
      - { type: a }
workload: [{ process: p, rate: 20/s, until: 1m }]
