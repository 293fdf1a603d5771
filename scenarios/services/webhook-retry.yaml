# Question: What does it cost to try each alert a few times, from memory?
#
# The receiver fails for 10 s and is away for 6 min, during which the leader dies. The short failure
# costs only time. Alerts that use up their tries are lost, and so are those in the memory of the
# dead broker. The log does not grow.
apiVersion: waggle/v1alpha1
name: webhook-retry
question: What does it cost to try each alert a few times, from memory?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 128KiB }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 7m, failures: 30% }]
services: [{ id: pager, type: receiver, token: letmein }]
exporters:
  - { id: alerts, type: webhook, args: { strategy: retry, token: letmein } }
  - { id: other, type: recorder }
faults:
  - { at: 5s, fault: service.error, for: 10s, untilHit: 15s }
  - { at: 30s, fault: service.refused, for: 6m }
  - { at: 3m, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: reached, event: exporter.error, max: 0 }
  - { that: service, service: pager, figure: alertsLost, min: 60 }
  - { that: service, service: pager, figure: longestDelayMs, min: 10000 }
  - { that: logBytes, at: peak, max: 3MiB }
seeds: { demo: 1, ci: 10, nightly: 500 }
