# The broker starts while webapps is missing from the configuration, and runs without it until the
# operator restarts it after the load. Meanwhile, the requests of the other exporter make
# operator-view look at the archiver, for which finished instances have become due.
apiVersion: waggle/v1alpha1
name: archiver-of-an-unconfigured-exporter
question: Is an exporter blamed for its idle archiver while the leader runs without that exporter?
verify: brief
cluster: { preset: small, costs: fast, version: "8.9", brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 10/m, until: 200s }]
exporters:
  - { id: records, type: elasticsearch }
  - { id: webapps, type: camunda, args: { history: { waitPeriodBeforeArchiving: 30s } } }
faults:
  - { at: 20s, fault: exporter.unconfigure, exporter: webapps, for: 5s }
  - { at: 21s, fault: broker.kill, target: { broker: 0 }, for: 1s }
seeds: { demo: 1, ci: 2, nightly: 10 }
