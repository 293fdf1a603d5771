# Question: does write throttling keep the log small while an exporter is slower than the clients?
#
# Each record takes the exporter 5 ms: 200 records a second, a fifth of what the clients ask for. Without the limit
# the log grows until the disk is full (57 MiB); with it clients are refused, and try again.
apiVersion: waggle/v1alpha1
name: writing-follows-exporting
question: Does write throttling keep the log small while an exporter is slower than the clients?
cluster:
  preset: small
  costs: fast
  version: generic
  flowControl:
    write: { enabled: true, limit: 2000, throttling: { enabled: true, acceptableBacklog: 5000, minimumLimit: 50, resolution: 5s } }
anyMoment: off
workload:
  - { process: one-task, rate: 30/s, retries: 3, until: 5m }
exporters:
  - { id: slow, type: faulty, args: { mode: slow, delay: 5ms } }
expect:
  - { that: logBytes, per: replica, at: peak, max: 24MiB }
seeds: { demo: 1, ci: 5, nightly: 50 }
