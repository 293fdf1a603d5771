# Question: what does a frozen leader do when it resumes after another one was elected?
#
# Its process is stopped as by SIGSTOP for 20 s. When it goes on it has commands, acknowledgements and an export
# under way. Nothing of that may be committed, and at most the one record in its hands may still reach the sink.
apiVersion: waggle/v1alpha1
name: old-leader-wakes-up
question: What does a frozen leader do when it resumes after another one was elected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
seeds: { demo: 3 }
workload:
  - { process: one-task, rate: 20/s, until: 4m }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: prompt, type: recorder }
faults:
  - { at: 30s, fault: broker.pause, target: { leaderOf: 1 }, for: 20s }
  - { at: 80s, fault: broker.pause, target: { leaderOf: 1 }, for: 4s }
  - { at: 110s, fault: broker.pause, target: { leaderOf: 1 }, for: 60s }
expect:
  - { that: logBytes, per: replica, at: peak, min: 16MiB }
  - { that: reached, event: role.leader, min: 2, max: 8 }
  - { that: logBytes, per: replica, at: end, max: 8MiB }
