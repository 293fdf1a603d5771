# Question: does a call activity start the latest version of a process that is deployed again and again?
#
# With small batches, a new version can arrive between the call and the activation of its instance.
apiVersion: waggle/v1alpha1
name: redeployed-calls
question: Does a call activity start the latest version of a process that is deployed again and again?
cluster: { preset: small, costs: fast, version: generic,
  maxCommandsInBatch: 2, deployments: distributed, distributionInterval: 1s }
anyMoment: off
processes: [{ bpmn: shipment.bpmn }]
workload:
  - { process: shipment, rate: 1/s, until: 15s, trickle: 4s }
  - { process: parcel, rate: 6/m, until: 15s, trickle: 4s, redeploy: 2s }
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }
