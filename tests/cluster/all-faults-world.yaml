# Does every newer fault of network, processes, clocks and disks happen, and have its effect?
apiVersion: waggle/v1alpha1
name: all-faults-world
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, clockSkew: 200ms }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 6m, failures: 3% }
exporters:
  - { id: first, type: recorder }
faults:
  - { at: 5s, fault: network.clog, target: { leaderOf: 1 }, direction: firstToSecond, for: 1s }
  - { at: 15s, fault: network.flap, target: { followerOf: 1 }, period: 500ms, cut: 40%, for: 10s }
  - { at: 30s, fault: broker.pause, target: { leaderOf: 1 }, for: 8s }
  - { at: 45s, fault: broker.slow, target: { leaderOf: 2 }, factor: 20, for: 10s }
  - { at: 60s, fault: broker.wipe, target: { broker: 1 }, for: 12s }
  - { at: 90s, fault: disk.slow, target: { leaderOf: 1 }, latency: 5ms, operations: sync, for: 10s }
  - { at: 105s, fault: clock.jump, target: { leaderOf: 1 }, by: -1h, for: 10s }
  - { at: 120s, fault: clock.jump, target: { leaderOf: 1 }, by: 30m, then: stays, for: 10s }
  - { at: 135s, fault: clock.drift, target: { leaderOf: 1 }, ppm: -50000, for: 20s }
  - { at: 160s, fault: network.clog, between: [[clients], [0]], direction: secondToFirst, for: 2s }
  - { at: 170s, fault: disk.full, target: { leaderOf: 2 }, free: 512KiB, for: 15s }
  - { at: 200s, fault: disk.writeError, target: { followerOf: 1 }, probability: 20%, for: 5s }
  - { at: 207s, fault: disk.syncError, target: { followerOf: 1 }, probability: 5%, for: 2s }
  - { at: 220s, fault: disk.readError, target: all, probability: 100%, for: 20s }
  - { at: 250s, fault: broker.kill, target: all, for: 2s }
  - { at: 280s, fault: disk.bitRot, target: { broker: 2 }, file: segment, bits: 3, for: 12s }
  - { at: 310s, fault: disk.misdirectedWrite, target: { broker: 2 }, writes: 2, for: 12s }
  - { at: 335s, fault: broker.duplicate, target: { leaderOf: 1 }, for: 12s }
