apiVersion: waggle/v1alpha1
name: only-exporter-enabled-again
question: Does the only exporter start again when it is disabled and then enabled?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 10s, do: disableExporter, exporter: recorder }
  - { at: 25s, do: enableExporter, exporter: recorder }
seeds: { demo: 1, ci: 3, nightly: 100 }
