# The only broker stores a request to enable an exporter and is killed before it responds. After the
# restart the exporter runs as a copy, so it does not receive the records from while it was disabled.
apiVersion: waggle/v1alpha1
name: enabled-without-a-response
question: Does an exporter receive all later records if the request that enabled it got no response?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB }
anyMoment: off
workload:
  - { process: one-task, rate: 4/s, until: 1500ms }
  - { process: one-task, rate: 2/s, from: 6s, until: 10s }
exporters:
  - { id: copy, type: recorder }
  - { id: source, type: recorder }
steps:
  - { at: 1s, do: disableExporter, exporter: copy }
  - { at: 2500ms, do: takeSnapshot }
  - { at: 3s, do: enableExporter, exporter: copy, initializeFrom: source }
faults: [{ fault: broker.kill, at: 3s, target: { broker: 0 }, for: 1s }]
expect:
  - { that: answer, step: 3, status: 400, because: the request is repeated after the crash and finds the exporter enabled }
seeds: { demo: 1, ci: 5, nightly: 50 }
