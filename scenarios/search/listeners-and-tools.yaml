# Listeners deny and correct changes of user tasks, and the tasks are nested in ad-hoc sub-processes and compensated.
apiVersion: waggle/v1alpha1
name: listeners-and-tools
question: Do the search exporters store listener jobs, denied task changes and ad-hoc sub-processes correctly?
cluster: { preset: small, costs: fast, version: "8.8" }
anyMoment: off
processes: [{ bpmn: ../processes/festival.bpmn }]
workload: [{ process: festival, rate: 2/s, until: 20s, failures: 5%, cancels: 10%, trickle: 4s }]
services: [{ id: search, type: search }]
exporters:
  - { id: webapps, type: camunda, args: { bulk: { size: 50 } }, sink: { service: search } }
  - { id: records, type: elasticsearch, args: { includeEnabledRecords: true }, sink: { service: search } }
faults: [{ at: 12s, for: 5s, fault: broker.kill, target: { leaderOf: 1 } }]
verify: brief
expect:
  - { that: coverage, name: EVENT.USER_TASK.COMPLETION_DENIED }
  - { that: coverage, name: EVENT.USER_TASK.CORRECTED }
  - { that: coverage, name: EVENT.COMPENSATION_SUBSCRIPTION.CREATED }
  - { that: coverage, name: ELEMENT.AD_HOC_SUB_PROCESS_INNER_INSTANCE.ELEMENT_COMPLETED }
seeds: { demo: 1, ci: 2, nightly: 100 }
