apiVersion: waggle/v1alpha1
name: x
processes:
  - id: p
    steps: [{ timer: a, after: 30s }, { timer: b, after: 30s }, { timer: c, after: 1s }]
workload: [{ process: p, rate: 20/s, until: 1m }]
