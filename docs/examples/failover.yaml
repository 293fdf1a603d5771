apiVersion: waggle/v1alpha1
name: failover
question: Which distribution interval keeps the duplicates of a failover below 1,500?
workload: [{ process: one-task, rate: 5/s, until: 70s }]
exporters: [{ id: archive, type: recorder }]
faults:
  # Each seed chooses a moment. The range is as long as the longest interval.
  - { at: 5s..65s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: figure, name: storedTwice, max: 1500 }
  - { that: figure, name: logPeak, max: 16MiB }
verify: brief
