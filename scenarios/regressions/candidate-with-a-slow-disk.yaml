# Broker 0 has the highest priority but cannot store its vote in time, and broker 1 lags.
apiVersion: waggle/v1alpha1
name: candidate-with-a-slow-disk
question: Is the replica with the lowest priority elected if only it can lead?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
heal: coreFirst
verify: brief
workload: [{ process: one-task, rate: 2/s, until: 30s }]
faults:
  - { at: 2s, for: 26s, fault: broker.kill, target: { broker: 1 } }
  - { at: 10s, for: 18s, fault: broker.kill, target: { broker: 2 } }
  - { at: 25s, for: 20s, fault: disk.slow, operations: sync, latency: 4s, target: { broker: 0 } }
duration: 30s
