apiVersion: waggle/v1alpha1
name: x
processes:
  - id: p
    steps:
      - { task: a, after: 1s }
      - { timer: b }
      - { choose: c, branches: [[], []] }
workload: [{ process: p, rate: 20/s, until: 1m }]
