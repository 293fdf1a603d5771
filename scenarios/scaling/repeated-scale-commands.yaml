# The coordinator repeats each SCALE command after 5 s. The leader's stream processor stalls for longer, both times.
apiVersion: waggle/v1alpha1
name: repeated-scale-commands
question: Is a partition added only once if the commands for it are written twice?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 30s }]
exporters: [{ id: archive, type: recorder }]
steps: [{ at: 5s, do: request, request: PATCH /cluster, body: '{"partitions":{"count":2}}' }]
faults:
  - { at: 4s, fault: broker.threadStall, target: { leaderOf: 1 }, thread: processor, for: 8s }
  - { at: 12100ms, fault: broker.threadStall, target: { leaderOf: 1 }, thread: processor, for: 15s }
expect: [{ that: answer, step: 1, status: 202 }]
verify: brief
seeds: { demo: 1, ci: 5, nightly: 50 }
