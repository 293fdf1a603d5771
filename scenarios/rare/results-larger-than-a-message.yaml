# Question: what happens to commands whose results exceed the maximum message size?
#
# A message holds half a segment. Of the first instances not even the variables fit, and they are refused without
# any other effect. Those of the others just do: the rest of the work is put off to the next batch.
apiVersion: waggle/v1alpha1
name: results-larger-than-a-message
question: What happens to commands whose results exceed the maximum message size?
cluster: { preset: small, costs: fast, version: generic, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, variables: 16200B, until: 20s }
  - { process: one-task, rate: 1/s, variables: 15KiB, until: 20s }
  - { process: one-task, rate: 1/s, variables: 14KiB, until: 20s }
  - { process: one-task, rate: 2/s, until: 20s }
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 2, ci: 20, nightly: 1000 }
