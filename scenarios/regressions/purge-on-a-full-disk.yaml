# Question: does a purged partition wait for disk space before it writes its identity records?
apiVersion: waggle/v1alpha1
name: purge-on-a-full-disk
question: Does a purged partition wait for disk space before it writes its identity records?
cluster: { preset: small, costs: fast, version: "8.8", brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 1/s, until: 40s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 5s, fault: disk.full, target: all, free: 5MiB, for: 25s }
steps:
  - { at: 10s, do: purge }
  - { at: 25s, do: partitionStatus, target: { leaderOf: 1 } }
expect:
  - { that: answer, step: 1, status: 202 }
  - { that: answer, step: 2, status: 200, json: { 1.processedPosition: -1 } }
seeds: { demo: 1, ci: 5, nightly: 50 }
