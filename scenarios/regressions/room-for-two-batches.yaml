# Question: do messages expire and subscriptions end when the log accepts only two batches at a time?
#
# What partitions ask each other is dropped while there is no room, and asked again half a minute later. A look for
# expired messages comes once a minute, and often meets with a full log.
apiVersion: waggle/v1alpha1
name: room-for-two-batches
question: Do messages expire and subscriptions end when the log accepts only two batches at a time?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 4
  replicationFactor: 3
  logSegmentSize: 128KiB
  flowControl: { append: { fixed: { limit: 2 } } }
anyMoment: off
processes:
  - { id: collect, steps: [{ message: ticket, key: ticket }] }
workload:
  - { process: collect, rate: 6/m, until: 90s, messages: { ttl: 40s, early: 100%, repeats: 20%, shared: 40% }, trickle: 4s }
exporters: []
duration: 90s
seeds: { demo: 1, ci: 5, nightly: 100 }
