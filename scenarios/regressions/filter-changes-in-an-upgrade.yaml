# The old build counts commands and the new one does not, so an event that the next leader exports
# again rightly gets another sequence.
apiVersion: waggle/v1alpha1
name: filter-changes-in-an-upgrade
question: May a record get another sequence after an upgrade has changed the exporter's filter?
duration: 40s
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
services: [{ id: search, type: search }]
exporters:
  - { id: records, type: elasticsearch, sink: { service: search }, args: { bulk: { size: 5 }, index: { command: true } } }
steps:
  - { at: 8s, do: upgrade, exporter: records, build: { args: { bulk: { size: 5 } } } }
expect:
  - { that: answer, step: 1, status: 200 }
  - { that: duplicates.ratio, exporter: records, min: 1% }
seeds: { demo: 1, ci: 5, nightly: 50 }
