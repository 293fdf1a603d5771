# Two exporters' timer calls take as long as their intervals, so one of them is always due.
apiVersion: waggle/v1alpha1
writtenFor: 0.11.0
name: swarm-shrunk
cluster: { preset: small, version: generic, distributionInterval: 5s, costs: fast }
workload: [{ process: one-task, rate: 6/m, until: 157s }]
exporters:
  - { id: elasticsearch-1, type: elasticsearch, args: { bulk: { delay: "1s" } } }
  - { id: camunda-2, type: camunda }
faults:
  - { fault: service.slow, at: 130s, service: search, for: 27s, latency: 1s }
  - { fault: service.itemError, at: 142s, service: search, for: 20s, probability: 83% }
tolerate:
  - { invariant: expectation, blame: configuration, reasonId: records-lost, max: 20, reason: "the drawn sinks and operations may lose records by design" }
  - { invariant: sink-duplicates, exporter: elasticsearch-1, max: 20, reason: "service.rollover stores repeated records twice" }
maxWork: 10000000
heal: coreFirst
verify: brief
minimalLoad: true
anyMoment: off
