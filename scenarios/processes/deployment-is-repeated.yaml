# The client's deployment times out while processing is paused, so the same model is deployed several times.
apiVersion: waggle/v1alpha1
name: deployment-is-repeated
question: Does a repeated deployment of the same model leave its start events alone?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
processes: [{ bpmn: auction.bpmn }]
workload: [{ process: auction, rate: 20/m, until: 50s, trickle: 4s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 1ms, do: pauseProcessing }
  - { at: 43s, do: resumeProcessing }
seeds: { demo: 1, ci: 3, nightly: 100 }
