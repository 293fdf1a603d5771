# At a very low rate, one batch uses up the allowance for seconds. Throttling sees the backlog during
# that time, and keeps the low rate after the backlog has gone.
apiVersion: waggle/v1alpha1
name: throttled-while-nothing-is-written
question: May a leader reject requests because of a backlog that it saw between two batches?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 6
  partitions: 12
  replicationFactor: 1
  logSegmentSize: 64KiB
  flowControl:
    write: { enabled: true, limit: 400, throttling: { enabled: true, acceptableBacklog: 60, minimumLimit: 4, resolution: 10s } }
anyMoment: off
workload: [{ process: wide, rate: 6/s, until: 2m }]
processes: [{ id: wide, steps: [{ subprocess: item, forEach: items, steps: [] }] }]
exporters: [{ id: slow, type: recorder, sink: { latency: 40ms }, args: { bulk: { size: 1 } } }]
verify: brief
