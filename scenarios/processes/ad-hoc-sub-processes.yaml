# Elements are activated by a collection, by a client, and by the job worker of an AI agent.
apiVersion: waggle/v1alpha1
name: ad-hoc-sub-processes
question: Does an ad-hoc sub-process run what was activated, collect its results, and end when it should?
cluster: { preset: small, costs: fast, version: "8.8", maxCommandsInBatch: 3 }
anyMoment: off
processes: [{ bpmn: casework.bpmn }, { bpmn: assistant.bpmn }]
workload:
  - { process: casework, rate: 2/s, until: 20s, failures: 5%, cancels: 15% }
  - { process: assistant, rate: 3/s, until: 20s, cancels: 15% }
exporters: [{ id: recorder, type: recorder }]
expect:
  - { that: coverage, name: ELEMENT.AD_HOC_SUB_PROCESS.ELEMENT_COMPLETED }
  - { that: coverage, name: ELEMENT.AD_HOC_SUB_PROCESS.ELEMENT_TERMINATED }
  - { that: coverage, name: ELEMENT.AD_HOC_SUB_PROCESS_INNER_INSTANCE.ELEMENT_COMPLETED }
  - { that: coverage, name: ELEMENT.AD_HOC_SUB_PROCESS_INNER_INSTANCE.ELEMENT_TERMINATED }
  - { that: coverage, name: EVENT.AD_HOC_SUB_PROCESS_INSTRUCTION.ACTIVATED }
  - { that: coverage, name: EVENT.AD_HOC_SUB_PROCESS_INSTRUCTION.COMPLETED }
  - { that: coverage, name: ELEMENT.MULTI_INSTANCE_BODY.ELEMENT_COMPLETED }
  - { that: coverage, name: ELEMENT.EVENT_SUB_PROCESS.ELEMENT_COMPLETED }
seeds: { demo: 1, ci: 3, nightly: 100 }
