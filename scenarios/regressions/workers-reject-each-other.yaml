# Question: does the run end when idle workers compete for a request limit of one?
#
# With four workers on each of ten partitions and a slow network, the last poll of some worker has been rejected at
# almost any time, although every worker has long been told that no job is left.
apiVersion: waggle/v1alpha1
name: workers-reject-each-other
question: Does the run end when idle workers compete for a request limit of one?
cluster:
  preset: small
  costs: fast
  version: generic
  partitions: 10
  network: { latency: { base: 20ms, jitter: 200ms } }
  flowControl: { request: { algorithm: fixed, fixed: { limit: 1 } } }
anyMoment: off
processes: [{ id: order, steps: [{ task: notify, type: mail }, { task: pack, type: work }, { task: pay, type: payment }] }]
workload: [{ process: order, rate: 6/m, until: 20s, workers: { count: 4 } }]
exporters: []
seeds: { demo: 1, ci: 2, nightly: 20 }
