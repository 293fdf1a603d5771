apiVersion: waggle/v1alpha1
name: jar
cluster: { brokers: 1, replicationFactor: 1, version: "8.8" }
workload: [{ process: one-task, rate: 30/m, until: 30s, variables: 2KiB }]
services: [{ id: events, type: topic }]
exporters:
  - { id: mine, jarPath: poster.jar, className: Poster, args: { url: "${sink.url}" }, sink: { service: events } }
faults:
  - { at: 3s, fault: service.refused, for: 3s }
  - { at: 12s, fault: service.reset, for: 2s }
  - { at: 20s, fault: service.slow, latency: 1m, for: 1s }
  - { at: 28s, fault: broker.kill, target: { broker: 0 }, for: 2s }
expect: [{ that: violation, invariant: ack-soundness, because: only a failed run keeps its recording }]
