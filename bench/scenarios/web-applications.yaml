apiVersion: waggle/v1alpha1
name: web-applications
question: Does the memory of a run with the `camunda` exporter stay level for 90 minutes?
cluster: { costs: fast, version: generic, preset: zeebe, partitions: 3, disk: { size: 32GiB } }
anyMoment: off
workload: [{ process: one-task, rate: 20/s, variables: 1KiB, until: 90m }]
services: [{ id: search, type: search }]
exporters: [{ id: webapps, type: camunda, sink: { service: search } }]
