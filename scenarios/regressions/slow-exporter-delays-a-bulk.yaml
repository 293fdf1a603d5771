apiVersion: waggle/v1alpha1
name: slow-exporter-delays-a-bulk
question: May a bulk be late while another exporter's call keeps the director busy?
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 20s }]
services: [{ id: search, type: search }]
exporters:
  - id: slow
    type: faulty
    args: { mode: slow, delay: 4s, chance: 1, mendAfter: 20s, bulk: { size: 100, delay: 20s } }
  - id: search
    type: elasticsearch
    sink: { service: search }
    args: { requestTimeoutMs: 5000, bulk: { delay: 1s } }
seeds: { demo: 1, ci: 2, nightly: 20 }
