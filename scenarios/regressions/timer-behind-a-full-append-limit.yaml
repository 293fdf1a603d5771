# Question: is a late timer accepted while a backlog of commands fills the append limit?
#
# Commands pile up while processing is paused. After it resumes, their results take each place in the log as soon as
# a commit frees it, so the leader cannot write the command that triggers the timer until the backlog is gone.
apiVersion: waggle/v1alpha1
name: timer-behind-a-full-append-limit
question: Is a late timer accepted while a backlog of commands fills the append limit?
cluster: { preset: small, costs: fast, version: generic,
  network: { latency: { base: 50ms } }, flowControl: { append: { fixed: { limit: 2 } } } }
anyMoment: off
processes: [{ id: reminder, steps: [{ user: review, boundary: [{ timer: overdue, after: 1s }] }] }]
workload:
  - { process: reminder, rate: 2/s, until: 5s }
  - { process: one-task, rate: 5/s, from: 5s, until: 80s }
exporters: []
steps:
  - { at: 5s, do: pauseProcessing }
  - { at: 80s, do: resumeProcessing }
seeds: { demo: 1, ci: 3, nightly: 20 }
