apiVersion: waggle/v1alpha1
name: retention-policy-exists
question: Does the Camunda exporter open on OpenSearch if another partition has created the retention policy?
cluster: { preset: small, costs: fast, version: generic, partitions: 2 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 10s }]
services: [{ id: search, type: search, flavor: opensearch }]
exporters:
  - id: webapps
    type: camunda
    sink: { service: search }
    args: { history: { retention: { enabled: true, minimumAge: 1h } } }
seeds: { demo: 1, ci: 3, nightly: 100 }
