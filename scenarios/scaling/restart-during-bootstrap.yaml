apiVersion: waggle/v1alpha1
name: restart-during-bootstrap
question: Is a partition added although its first broker loses power just as it opens the partition?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 1 }
anyMoment: off
processes: [{ bpmn: ../processes/auction.bpmn }]
workload: [{ process: auction, rate: 1/s, until: 30s, trickle: 4s, redeploy: 2s, deleteAfter: 1s }]
exporters: [{ id: archive, type: recorder }]
steps: [{ at: 5s, do: request, request: PATCH /cluster, body: '{"partitions":{"count":2}}' }]
faults: [{ after: { event: role.leader }, fault: broker.powerLoss, for: 3s }]
expect: [{ that: answer, step: 1, status: 202 }, { that: reached, event: broker.restart }]
verify: brief
seeds: { demo: 1, ci: 5, nightly: 200 }
