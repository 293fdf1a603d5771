# Question: do all invariants hold when a cluster with a search engine and a table is purged under random faults?
apiVersion: waggle/v1alpha1
name: nemesis-purge-services
question: Do all invariants hold when a cluster with a search engine and a table is purged under random faults?
cluster: { preset: small, costs: fast,
  version: "8.8", brokers: 3, partitions: 2, replicationFactor: 3, logSegmentSize: 128KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 30/m, until: 2m, failures: 10% }
services:
  - { id: engine, type: search }
  - { id: rows, type: table, onConflict: ignore }
exporters:
  - { id: elasticsearch, type: elasticsearch, sink: { service: engine } }
  - { id: camunda, type: camunda, sink: { service: engine } }
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } }, sink: { service: rows } }
steps:
  - { at: 60s, do: purge }
nemesis:
  from: 5s
  until: 2m
  every: { mean: 8s }
  weights: { all: 1, exporter.unconfigure: 0 } # an exporter that misses the purge keeps its rows
contract: purge
seeds: { demo: 2, ci: 30, nightly: 2000 }
