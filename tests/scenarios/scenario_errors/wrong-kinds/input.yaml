apiVersion: waggle/v1alpha1
name: x
cluster: 3
workload: fast
exporters: { id: a }
faults:
  - broker.kill
