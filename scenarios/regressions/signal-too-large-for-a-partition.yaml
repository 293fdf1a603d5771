# Question: may a signal stay unacknowledged if it has too many subscribers on another partition?
#
# Partition 1 broadcasts every second. Partition 2 misses the first signals, and by then has more
# subscribers than fit into one batch. It rejects every further attempt.
apiVersion: waggle/v1alpha1
name: signal-too-large-for-a-partition
question: May a signal stay unacknowledged if it has too many subscribers on another partition?
duration: 3m
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 2, partitions: 2, replicationFactor: 1, logSegmentSize: 64KiB, deployments: distributed }
anyMoment: off
processes:
  - { bpmn: signal-too-large-for-a-partition.bpmn, process: pupil, answers: [{ for: bell, never: true }] }
  - { bpmn: signal-too-large-for-a-partition.bpmn, process: clock }
workload: [{ process: pupil, rate: 30/s, until: 10s }]
faults: [{ at: 1s, fault: network.messageLoss, messages: commands, for: 10s }]
seeds: { demo: 1, ci: 2, nightly: 10 }
