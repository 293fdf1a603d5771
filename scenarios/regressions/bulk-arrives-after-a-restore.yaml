# The bulk's records belong to the discarded log, and the restored log uses their positions for other
# records. A real restore takes longer than any request, so the bulk must not be served afterwards.
apiVersion: waggle/v1alpha1
name: bulk-arrives-after-a-restore
question: Does a restore abort a delayed bulk, even if the search engine keeps its contents?
duration: 60s
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, replicationFactor: 1, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 60s, cancels: 30% }]
services: [{ id: search, type: search }]
exporters: [{ id: records, type: elasticsearch, sink: { service: search }, args: { bulk: { delay: 2s } } }]
steps:
  - { at: 5s, do: takeBackup, backup: 1 }
  - { at: 12s, do: restoreBackup }
faults:
  - { at: 8s, fault: service.slow, service: search, latency: 30s, for: 4s }
expect:
  - { that: answer, step: 2, status: 200 }
seeds: { demo: 1, ci: 5, nightly: 50 }
