apiVersion: waggle/v1alpha1
name: failover
question: Which distribution interval keeps the duplicates of a failover below 1,500?
workload: [{ process: one-task, rate: 5/s, until: 90s }]
exporters: [{ id: archive, type: recorder }]
faults:
  # Just before positions are distributed, which is the worst moment.
  - { at: 59800ms, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
expect:
  - { that: figure, name: storedTwice, max: 1500 }
  - { that: figure, name: logPeak, max: 16MiB }
