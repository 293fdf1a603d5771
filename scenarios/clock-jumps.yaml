# Question: does work with timers survive a leader whose wall clock jumps an hour, there and back?
#
# Due dates are wall-clock times. After +1 h every job of that leader is overdue and is given out again at
# once; after the way back nothing is due until the hour is over, unless another broker leads. Snapshots and
# elections run on the monotonic clock and must not notice (2021-05-25 in Zeebe's chaos days).
apiVersion: waggle/v1alpha1
name: clock-jumps
question: Does work with timers survive a leader whose wall clock jumps an hour?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 10/s, until: 6m, failures: 2% }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 40s, fault: clock.jump, target: { leaderOf: 1 }, by: 60m, for: 60s }
  - { at: 130s, fault: clock.jump, target: { leaderOf: 1 }, by: -60m, for: 60s }
  - { at: 220s, fault: clock.jump, target: { leaderOf: 1 }, by: 60m, then: stays }
  - { at: 260s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { at: 300s, fault: clock.drift, target: all, ppm: 5000, for: 30s }
expect:
  - { that: figure, name: longestDisruption, max: 30s }
  - { that: reached, event: role.leader, min: 1, max: 4 }
  - { that: reached, event: snapshot.taken, min: 18 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
