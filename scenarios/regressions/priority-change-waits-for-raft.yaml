# After the forced removal, step 2 only changes priorities. That of broker 0 has to reach its stalled Raft thread.
apiVersion: waggle/v1alpha1
name: priority-change-waits-for-raft
question: Does a change of the cluster end only after every replica has its new priority?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: first, type: recorder }]
steps:
  - { at: 3s, do: request, request: "POST /cluster/brokers?force=true", body: "[0,1]" }
  - { at: 20s, do: request, request: "POST /cluster/brokers?replicationFactor=2", body: "[0,1]" }
  - { at: 25s, do: request, request: "POST /cluster/brokers?replicationFactor=1", body: "[0,1]" }
faults: [{ at: 19s, fault: broker.threadStall, target: { broker: 0 }, thread: raft, for: 10s }]
expect: [{ that: answer, step: 2, status: 202 }, { that: answer, step: 3, status: 409 }]
verify: brief
