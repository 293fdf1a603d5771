# With MALLOC_PERTURB_=85, the run hangs if a caller's element is looked up in the called process.
apiVersion: waggle/v1alpha1
name: call-of-an-ad-hoc-process
question: Can clients find variables for a call of a smaller process with an ad-hoc sub-process?
cluster: { preset: small, costs: fast, version: "8.8" }
anyMoment: off
processes:
  - { bpmn: call-of-an-ad-hoc-process.bpmn, process: called1 }
  - { bpmn: call-of-an-ad-hoc-process.bpmn, process: called2 }
  - { bpmn: call-of-an-ad-hoc-process.bpmn, process: model, answers: [{ for: model, variables: { origin: test } }] }
workload: [{ process: model, rate: 20/m, until: 15s }]
verify: brief
