apiVersion: waggle/v1alpha1
name: wrong-index-prefix
question: Is it noticed when a healthy exporter writes where no web application looks?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 5s, trickle: 4s }]
exporters: [{ id: webapps, type: camunda, args: { index: { prefix: zeebe-record } } }]
expect:
  - { that: violation, invariant: operator-view, blame: configuration, because: "the prefix is that of the other exporter" }
seeds: { demo: 1, ci: 3, nightly: 100 }
