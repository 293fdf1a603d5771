# A saga that is undone in part, as a whole, or from an event sub-process. Some instances are cancelled meanwhile.
apiVersion: waggle/v1alpha1
name: compensation
question: Is each completed activity compensated at most once, and before the throw event completes?
cluster: { preset: small, costs: fast, version: generic, maxCommandsInBatch: 3 }
anyMoment: off
processes: [{ bpmn: trip.bpmn }]
workload:
  - { process: trip, rate: 5/s, until: 20s, failures: 5%, cancels: 25% }
exporters: [{ id: recorder, type: recorder }]
expect:
  - { that: coverage, name: EVENT.COMPENSATION_SUBSCRIPTION.TRIGGERED }
  - { that: coverage, name: EVENT.COMPENSATION_SUBSCRIPTION.COMPLETED }
  - { that: coverage, name: EVENT.COMPENSATION_SUBSCRIPTION.DELETED }
  - { that: coverage, name: ELEMENT.INTERMEDIATE_THROW_EVENT.ELEMENT_COMPLETED }
  - { that: coverage, name: ELEMENT.EVENT_SUB_PROCESS.ELEMENT_COMPLETED }
  - { that: coverage, name: ELEMENT.USER_TASK.ELEMENT_COMPLETED }
seeds: { demo: 1, ci: 3, nightly: 100 }
