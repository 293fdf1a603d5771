# Raft has no reason to replace a leader whose stream processor stalls, so the liveness phase must heal it.
apiVersion: waggle/v1alpha1
name: stalled-leader-outside-the-core
question: Does the stable core make progress if it follows a stalled leader outside it?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
heal: coreFirst
verify: brief
workload: [{ process: one-task, rate: 1/s, until: 5s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 4s, fault: broker.threadStall, target: { leaderOf: 1 }, thread: processor }
expect:
  - { that: reached, event: thread.stalled, min: 1 }
