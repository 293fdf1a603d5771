# The leader must not repeat a rejected append at once. Without a pause, the run exceeds `maxWork`.
apiVersion: waggle/v1alpha1
name: append-never-fits-the-disk
question: Does a leader flood a follower that has no space for the next entry?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, logSegmentSize: 64KiB, network: { latency: 50us } }
anyMoment: off
processes: [{ id: waiting, steps: [{ task: work, type: work }] }]
workload: [{ process: waiting, rate: 3/s, variables: 2KiB, until: 50s }]
faults: [{ at: 20s, fault: disk.full, target: { broker: 2 }, for: 40s }]
maxWork: 170000
verify: brief
