# The listeners that 8.10 adds: one provides the collection of a multi-instance task, and two delay a cancellation.
apiVersion: waggle/v1alpha1
name: before-all-and-cancel-listeners
question: Do listeners run before a multi-instance body has items, and before a cancelled instance ends?
cluster: { preset: small, costs: fast, version: "8.10", maxCommandsInBatch: 3 }
anyMoment: off
processes:
  - bpmn: mailing.bpmn
    answers: [{ for: list-recipients, variables: { recipients: [ada, bo] } }]
workload: [{ process: mailing, rate: 2/s, until: 20s, failures: 10%, cancels: 60% }]
exporters: [{ id: recorder, type: recorder }]
expect:
  - { that: coverage, name: LISTENER.BEFORE_ALL }
  - { that: coverage, name: LISTENER.CANCEL }
  - { that: coverage, name: ELEMENT.MULTI_INSTANCE_BODY.ELEMENT_COMPLETED }
seeds: { demo: 1, ci: 3, nightly: 100 }
