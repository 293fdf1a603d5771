# One batch publishes a message, correlates it, expires it, and opens the caller's subscription for the same name and key.
apiVersion: waggle/v1alpha1
name: subscription-opens-after-its-message-expired
question: May a subscription miss a message that has expired earlier in the same batch?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
verify: brief
processes: [{ bpmn: two-processes-one-message.bpmn }]
workload: [{ process: outer, rate: 1/s, until: 10s, messages: { ttl: 0s, early: 0% } }]
exporters: [{ id: recorder, type: recorder }]
expect: [{ that: reached, event: exporter.export, min: 300 }]
seeds: { demo: 1, ci: 3, nightly: 100 }
