# Question: does the write limit hold when clients ask for twice as many records as it allows?
apiVersion: waggle/v1alpha1
name: more-load-than-the-write-limit
question: Does the write limit hold when clients ask for twice as many records as it allows?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 1
  replicationFactor: 3
  flowControl:
    write: { enabled: true, limit: 200 }
anyMoment: off
workload:
  - { process: one-task, rate: 12/s, until: 20s }
exporters:
  - { id: prompt, type: recorder }
seeds: { demo: 1, ci: 5, nightly: 50 }
