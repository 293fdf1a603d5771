# The change passes through the brokers in turn, so broker 2 gets it only after broker 1 has returned.
apiVersion: waggle/v1alpha1
name: follower-copies-a-later-position
question: May a follower compact up to the position at which it began the copy of an exporter?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, logSegmentSize: 64KiB, distributionInterval: 5s }
anyMoment: off
workload: [{ process: one-task, rate: 10/s, until: 70s }]
exporters:
  - { id: source, type: recorder }
  - { id: copy, type: recorder, args: { bulk: { size: 100000, delay: 2m } } }
steps:
  - { at: 1s, do: disableExporter, exporter: copy }
  - { at: 10s, do: enableExporter, exporter: copy, initializeFrom: source }
  - { at: 65s, do: takeSnapshot }
faults: [{ at: 9s, for: 25s, fault: broker.kill, target: { broker: 1 } }]
verify: brief
