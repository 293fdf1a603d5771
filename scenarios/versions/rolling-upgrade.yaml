# Question: does an exporter get every record while the cluster is upgraded from 8.7 to 8.10?
#
# Brokers restart one by one, the highest ID first. The second upgrade also changes the exporter's arguments.
apiVersion: waggle/v1alpha1
name: rolling-upgrade
question: Does an exporter get every record while the cluster is upgraded from 8.7 to 8.10?
cluster: { preset: small, costs: fast, version: "8.7", brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 150s }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 50, delay: 1 } } }
steps:
  - { at: 30s, do: upgrade, version: "8.8" }
  - { at: 70s, do: upgrade, version: "8.9", exporter: recorder, build: { args: { bulk: { size: 200, delay: 2 } } } }
  - { at: 110s, do: upgrade, version: "8.10" }
expect:
  - { that: answer, step: 1, status: 200, body: version 8.8 }
  - { that: answer, step: 2, status: 200, body: version 8.9 with the new build of exporter recorder }
  - { that: answer, step: 3, status: 200, body: version 8.10 }
seeds: { demo: 2, ci: 10, nightly: 200 }
