# Question: Do records get past a gateway that redirects, sends error pages and breaks HTTP?
#
# After a 502, a 504 or a broken chunk, the request has taken effect, so its retry must be harmless.
apiVersion: waggle/v1alpha1
name: nemesis-gateway
question: Do records get past a gateway that redirects, sends error pages and breaks HTTP?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s, failures: 20% }]
services:
  - { id: rows, type: table, onConflict: ignore, duplicates: forbidden }
  - { id: search, type: search }
  - { id: pager, type: receiver }
exporters:
  - { id: sql, type: recorder, sink: { service: rows }, args: { bulk: { size: 50 } } }
  - { id: records, type: elasticsearch, sink: { service: search } }
  - { id: alerts, type: webhook, sink: { service: pager }, args: { strategy: until-delivered } }
nemesis:
  until: 40s
  every: { mean: 3s }
  weights: { broker.kill: 1, service.redirect: 2, service.gatewayError: 3, service.malformed: 3 }
expect:
  - { that: service, service: rows, figure: storedTwice, max: 0 }
seeds: { demo: 1, ci: 10, nightly: 500 }
