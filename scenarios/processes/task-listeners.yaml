# Users assign, claim, update and complete tasks. Listeners correct or deny that, and timers and clients interrupt it.
apiVersion: waggle/v1alpha1
name: task-listeners
question: Does a user task change only when all its listeners have agreed?
cluster: { preset: small, costs: fast, version: "8.8", maxCommandsInBatch: 3 }
anyMoment: off
processes: [{ bpmn: approval.bpmn }]
workload:
  - { process: approval, rate: 10/s, until: 20s, failures: 5%, cancels: 15% }
exporters: [{ id: recorder, type: recorder }]
expect:
  - { that: coverage, name: LISTENER.CREATING }
  - { that: coverage, name: LISTENER.ASSIGNING }
  - { that: coverage, name: LISTENER.UPDATING }
  - { that: coverage, name: LISTENER.COMPLETING }
  - { that: coverage, name: LISTENER.CANCELING }
  - { that: coverage, name: EVENT.USER_TASK.CLAIMING }
  - { that: coverage, name: EVENT.USER_TASK.CORRECTED }
  - { that: coverage, name: EVENT.USER_TASK.ASSIGNMENT_DENIED }
  - { that: coverage, name: EVENT.USER_TASK.UPDATE_DENIED }
  - { that: coverage, name: EVENT.USER_TASK.COMPLETION_DENIED }
  - { that: coverage, name: EVENT.INCIDENT.RESOLVED }
seeds: { demo: 1, ci: 3, nightly: 100 }
