# Question: does a broker that restarts remember that both exporting and processing are paused?
apiVersion: waggle/v1alpha1
name: both-pauses-over-a-restart
question: Does a broker that restarts remember that both exporting and processing are paused?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 50s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: exporting.pause, for: 35s }
  - { at: 6s, fault: processing.pause, for: 35s }
  - { at: 10s, fault: cluster.powerLoss, for: 5s }
expect:
  - { that: reached, event: broker.restart, min: 3 }
seeds: { demo: 2, ci: 10, nightly: 100 }
