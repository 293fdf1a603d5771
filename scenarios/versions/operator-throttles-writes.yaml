# Question: does a write limit that an operator sets while the cluster runs take effect at once?
apiVersion: waggle/v1alpha1
name: operator-throttles-writes
question: Does a write limit that an operator sets while the cluster runs take effect at once?
cluster: { preset: small, costs: fast, version: "8.8", brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 60s }
exporters:
  - { id: recorder, type: recorder }
steps:
  - { at: 10s, do: request, request: POST /flowControl, body: '{"write":{"enabled":true,"limit":100}}' }
  - { at: 30s, do: request, request: POST /flowControl, body: '{"write":{"limit":200}}' }
  - { at: 50s, do: request, request: POST /flowControl, body: '{"write":{"enabled":false}}' }
expect:
  - { that: answer, step: 1, status: 200, json: { '*.writeRateLimit': { enabled: true, limit: 100 } } }
  - { that: answer, step: 2, status: 200, json: { '*.writeRateLimit': { enabled: true, limit: 200 } } }
  - { that: answer, step: 3, status: 200, json: { '*.writeRateLimit.enabled': false } }
seeds: { demo: 2, ci: 10, nightly: 200 }
