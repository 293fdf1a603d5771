# Question: is a job's timeout accepted as on time when it is delayed only by a long command queue?
#
# A slow disk and four partitions on it: commands wait for many seconds, and the command that times a
# job out waits behind them. It was written in time, which is all that a clock can do.
apiVersion: waggle/v1alpha1
name: overdue-jobs-behind-commands
question: Is a job's timeout accepted as on time when it is delayed only by a long command queue?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  partitions: 4
  replicationFactor: 1
  disk: { size: 256MiB, sync: 10ms }
  network: { duplicate: 10% }
anyMoment: off
workload:
  - { process: one-task, rate: 60/s, until: 70s, failures: 20% }
  - { process: one-task, rate: 5/s, from: 37s, until: 100s, failures: 100% }
exporters: []
faults:
  - { at: 3s, fault: broker.powerLoss, target: { broker: 0 }, for: 9s }
expect:
  - { that: reached, event: broker.restart, min: 1 }
seeds: { demo: 4, ci: 8, nightly: 50 }
