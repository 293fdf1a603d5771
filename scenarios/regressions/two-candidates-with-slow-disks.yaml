# Brokers 0 and 1 cannot store their votes in time, and brokers 2 and 3 lag.
apiVersion: waggle/v1alpha1
name: two-candidates-with-slow-disks
question: Is the replica with the lowest priority elected while two slow candidates take turns?
heal: coreFirst
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 5, replicationFactor: 5 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s }]
faults:
  - { at: 2s, for: 26s, fault: broker.kill, target: { broker: 2 } }
  - { at: 2s, for: 26s, fault: broker.kill, target: { broker: 3 } }
  - { at: 10s, for: 18s, fault: broker.kill, target: { broker: 4 } }
  - { at: 25s, for: 20s, fault: disk.slow, operations: sync, latency: 3000ms, target: { broker: 0 } }
  - { at: 25s, for: 20s, fault: disk.slow, operations: sync, latency: 3000ms, target: { broker: 1 } }
duration: 30s
