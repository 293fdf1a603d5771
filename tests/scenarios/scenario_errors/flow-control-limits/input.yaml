apiVersion: waggle/v1alpha1
name: x
cluster:
  flowControl:
    request: { algorithm: vegas, enabled: maybe, aimd: { initialLimit: 5, minLimit: 10, backoffRatio: 0.9 } }
    append: { fixed: { limit: 40000 } }
workload:
  - { process: one-task, rate: 1/s, until: 1m }
