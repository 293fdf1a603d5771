apiVersion: waggle/v1alpha1
name: repaired-gateway
question: Does a variable that is set locally in a gateway repair its incident?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
# A timer starts instances without the variable. With `mistakes`, clients set it locally in some of them.
processes: [{ bpmn: repaired-gateway.bpmn }]
workload: [{ process: sample, until: 10s, mistakes: 1% }]
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }
