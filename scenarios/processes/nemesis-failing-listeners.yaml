# Question: does a command that follows a listener's or an agent's job have a result, and ban its instance if it fails?
#
# Only batches of one command make these commands wait in the log and fail on their own.
apiVersion: waggle/v1alpha1
name: nemesis-failing-listeners
question: Does a command that follows a listener's or an agent's job have a result, and ban its instance if it fails?
cluster: { preset: small, costs: fast, version: "8.8", maxCommandsInBatch: 1 }
anyMoment: off
processes:
  - bpmn: approval.bpmn
  - bpmn: assistant.bpmn
workload:
  - { process: approval, rate: 2/s, until: 30s, failures: 5%, cancels: 10% }
  - { process: assistant, rate: 2/s, until: 30s, cancels: 10%, mistakes: 30% }
exporters: [{ id: recorder, type: recorder }]
nemesis:
  from: 3s
  until: 30s
  every: { mean: 6s }
  weights:
    processing.error: 4
    broker.kill: 1
seeds: { demo: 2, ci: 10, nightly: 2000 }
