apiVersion: waggle/v1alpha1
name: enabled-records-left-out
question: Does the position of the Elasticsearch exporter move past records that `includeEnabledRecords` leaves out?
cluster: { preset: small, costs: fast, version: "8.8" }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 20s }]
services: [{ id: search, type: search }]
exporters: [{ id: records, type: elasticsearch, sink: { service: search }, args: { includeEnabledRecords: false } }]
seeds: { demo: 1, ci: 3, nightly: 100 }
