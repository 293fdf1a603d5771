apiVersion: waggle/v1alpha1
name: queue-in-an-index-prefix
question: Does search-layout tell the exporter's indices apart if the prefix contains the word queue?
duration: 20s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 15s, failures: 50%, errors: 30% }]
services: [{ id: search, type: search, indexPrefix: my-queue }]
exporters:
  - { id: webapps, type: camunda, sink: { service: search }, args: { index: { prefix: my-queue } } }
seeds: { demo: 1, ci: 2, nightly: 10 }
