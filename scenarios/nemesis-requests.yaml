# Question: does every management API request get a response, and do all invariants hold, under random faults?
#
# What a script sends over HTTP, one request after the other: back up with exporting paused, change exporters, and
# look at brokers that may be down. `waggle live-api` writes scenarios like this one.
apiVersion: waggle/v1alpha1
name: nemesis-requests
question: Does every management API request get a response, and do all invariants hold, under random faults?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, backup: { store: simulated, answers: zeebe-8.6 } }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 2m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: moved, type: recorder }
nemesis:
  from: 5s
  until: 2m
  every: { mean: 6s }
  strength: wide
  weights: { all: 1, broker.duplicate: 1, store.slow: 1, store.away: 1 }
steps:
  - { at: 10s, do: request, request: "POST /exporting/pause?soft=true" }
  - { at: 11s, do: request, request: "POST /backups", body: '{"backupId": 1}' }
  - { at: 12s, do: request, request: "GET /backups/1" }
  - { at: 18s, do: request, request: "GET /backups/1" }
  - { at: 24s, do: request, request: "POST /exporting/resume" }
  - { at: 30s, do: request, request: "POST /exporters/moved/disable" }
  - { at: 31s, do: request, request: "GET /exporters" }
  - { at: 40s, do: request, request: "POST /exporters/moved/enable", body: '{"initializeFrom": "bulky"}' }
  - { at: 41s, do: request, request: "POST /exporters/moved/disable?dryRun=true" }
  - { at: 50s, do: request, request: "POST /partitions/takeSnapshot" }
  - { at: 51s, do: request, request: "GET /partitions" }
  - { at: 60s, do: request, request: "POST /rebalance" }
  - { at: 70s, do: request, request: "POST /backups", body: '{"backupId": 2}' }
  - { at: 71s, do: request, request: "DELETE /backups/1" }
  - { at: 80s, do: request, request: "POST /exporters/bulky/disable" }
  - { at: 80s, do: request, request: "POST /exporters/moved/disable" }
  - { at: 85s, do: request, request: "POST /exporters/bulky/enable" }
  - { at: 90s, do: request, request: "POST /partitions/prepareUpgrade" }
  - { at: 95s, do: request, request: "POST /partitions/resumeProcessing" }
  - { at: 96s, do: request, request: "POST /partitions/resumeExporting" }
  - { at: 100s, do: request, request: "GET /backups" }
tolerate:
  - { untested: failed-step, step: 16, reason: it is sent while the change of step 15 is in progress }
seeds: { demo: 12, ci: 50, nightly: 5000 }
