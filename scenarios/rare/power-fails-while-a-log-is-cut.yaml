# Question: is the log intact after a power loss during compaction?
#
# It happens to broker 1 and then to broker 2. Some of the files that were deleted are there again.
apiVersion: waggle/v1alpha1
name: power-fails-while-a-log-is-cut
question: Is the log intact after a power loss during compaction?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 3m }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 10s, fault: broker.powerLossAtWork, job: compaction, target: { broker: 1 }, for: 75s }
  - { at: 90s, fault: broker.powerLossAtWork, job: compaction, target: { broker: 2 }, for: 75s }
expect:
  - { that: reached, event: broker.restart, min: 2 }
seeds: { demo: 2, ci: 20, nightly: 1000 }
