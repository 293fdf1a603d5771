# Listeners on a process, tasks, events, a gateway, a sub-process and a call. Some fail, and some are interrupted.
apiVersion: waggle/v1alpha1
name: execution-listeners
question: Does each execution listener run once, in its order, and set its variables in the right scope?
cluster: { preset: small, costs: fast, version: generic, maxCommandsInBatch: 3 }
anyMoment: off
processes:
  - bpmn: payment.bpmn
    answers:
      - { for: authorize, variables: { approval: A1 }, weight: 3 }
      - { for: authorize, incident: true }
      - { for: log, variables: { logged: true } }
workload:
  - { process: payment, rate: 3/s, until: 20s, failures: 5%, cancels: 25%, workers: { timeout: 3s, slow: 3%, slowBy: 4s } }
exporters: [{ id: recorder, type: recorder }]
expect:
  - { that: coverage, name: LISTENER.START }
  - { that: coverage, name: LISTENER.END }
  - { that: coverage, name: EVENT.JOB.TIMED_OUT }
  - { that: coverage, name: EVENT.JOB.CANCELED }
  - { that: coverage, name: EVENT.INCIDENT.RESOLVED }
  - { that: coverage, name: ELEMENT.SUB_PROCESS.ELEMENT_COMPLETED }
  - { that: coverage, name: ELEMENT.CALL_ACTIVITY.ELEMENT_COMPLETED }
seeds: { demo: 1, ci: 3, nightly: 100 }
