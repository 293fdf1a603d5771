# Question: What does it cost to hold the position until an alert is delivered?
#
# The receiver fails for 10 s and is away for 6 min, during which the leader dies. No alert is lost,
# but some come six minutes late, and the log is kept that long.
apiVersion: waggle/v1alpha1
name: webhook-until-delivered
question: What does it cost to hold the position until an alert is delivered?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 128KiB }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 7m, failures: 30% }]
services: [{ id: pager, type: receiver, token: letmein }]
exporters:
  - { id: alerts, type: webhook, args: { strategy: until-delivered, token: letmein } }
  - { id: other, type: recorder }
faults:
  - { at: 5s, fault: service.error, for: 10s, untilHit: 15s }
  - { at: 30s, fault: service.refused, for: 6m }
  - { at: 3m, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: reached, event: exporter.error, max: 0 }
  - { that: service, service: pager, figure: alertsLost, max: 0 }
  - { that: service, service: pager, figure: longestDelayMs, min: 300000 }
  - { that: logBytes, at: peak, min: 5MiB }
seeds: { demo: 1, ci: 10, nightly: 500 }
