apiVersion: waggle/v1alpha1
name: three-to-six-brokers
question: What does it cost to grow from three brokers to six, and to shrink again?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 6 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 3m }]
exporters: [{ id: archive, type: recorder }]
steps:
  - { at: 70s, do: request, request: POST /cluster/brokers, body: "[0,1,2,3,4,5]" }
  - { at: 125s, do: request, request: POST /cluster/brokers, body: "[0,1,2]" }
  - { at: 180s, do: request, request: GET /cluster }
expect:
  - { that: answer, step: 3, json: { lastChange: { id: 4, status: COMPLETED } } }
verify: brief
seeds: { demo: 1, ci: 5, nightly: 200 }
