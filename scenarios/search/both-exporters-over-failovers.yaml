apiVersion: waggle/v1alpha1
name: both-exporters-over-failovers
question: Does a search engine hold each record once, and show the correct state, after failovers?
cluster: { preset: small, costs: fast, version: generic, partitions: 2 }
anyMoment: off
processes:
  - id: order
    steps: [{ task: pick, forEach: items, item: item, output: picked, result: found }, { user: approve }]
workload: [{ process: order, rate: 1/s, until: 20s, failures: 10%, cancels: 10%, trickle: 4s }]
services: [{ id: search, type: search }]
exporters:
  - { id: records, type: elasticsearch, args: { bulk: { size: 50 } }, sink: { service: search } }
  - { id: webapps, type: camunda, args: { history: { waitPeriodBeforeArchiving: 2s } }, sink: { service: search } }
faults:
  - { at: 8s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
  - { at: 19s, fault: broker.kill, target: { leaderOf: 2 }, for: 5s }
expect:
  - { that: service, service: search, figure: storedTwice, max: 0 }
  - { that: service, service: search, figure: archivedInstances, min: 3 }
  - { that: service, service: search, figure: comparedWithLog, min: 5 }
seeds: { demo: 1, ci: 3, nightly: 100 }
