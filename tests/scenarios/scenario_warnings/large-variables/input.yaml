apiVersion: waggle/v1alpha1
name: large-variables
workload:
  - { process: one-task, rate: 2/s, until: 1m, variables: 255KiB }
  - { process: one-task, rate: 2/s, until: 1m, variables: 256KiB }
exporters: [{ id: mine, type: recorder }]
cluster: { preset: small }
