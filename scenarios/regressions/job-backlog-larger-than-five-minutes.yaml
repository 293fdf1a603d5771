# Question: does the run wait for a backlog of jobs as long as workers keep completing them?
#
# Only two jobs with large variables fit into a batch, and each poll takes about a second on the slow network. The
# worker needs more than five minutes after the load has ended.
apiVersion: waggle/v1alpha1
name: job-backlog-larger-than-five-minutes
question: Does the run wait for a backlog of jobs as long as workers keep completing them?
cluster: { preset: small, costs: fast, version: generic,
  logSegmentSize: 64KiB, network: { latency: { base: 20ms, jitter: 200ms } } }
anyMoment: off
processes: [{ id: order, steps: [{ task: notify, type: mail }, { task: pay, type: payment }] }]
workload:
  - { process: one-task, rate: 3/s, until: 130s, variables: 15000B }
  - { process: order, clients: 1, until: 1s }
exporters: []
seeds: { demo: 1, ci: 2, nightly: 20 }
