apiVersion: waggle/v1alpha1
name: x
workload:
exporters:
  - { id: , type: recorder }
