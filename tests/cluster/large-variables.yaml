# What follows from these commands is more than a message holds: each is refused, and nothing else happens.
apiVersion: waggle/v1alpha1
name: large-variables
question: Are commands refused whose results are larger than a message?
cluster: { preset: small, costs: fast, version: generic, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, variables: 20KiB, until: 20s }
  - { process: one-task, rate: 2/s, until: 20s }
exporters: [{ id: recorder, type: recorder }]
