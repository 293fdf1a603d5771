apiVersion: waggle/v1alpha1
name: x
base: &base { process: one-task }
workload:
  - { <<: *base, rate: 1/s, until: 1m }
