# Question: does a broker that joins again after the faults get a pause that it missed long ago?
#
# Broker 1 dies before it confirms the pause, and is then removed. It has no replica when the
# operator resumes at the end of the faults, and joins just afterwards.
apiVersion: waggle/v1alpha1
name: pause-is-not-repeated-to-a-returning-broker
question: Does a broker that joins again after the faults get a pause that it missed long ago?
verify: brief
duration: 40s
cluster: { preset: small, costs: fast, version: generic, brokers: 2, partitions: 1, replicationFactor: 2 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 40s }]
steps:
  - { at: 3s, do: pauseProcessing }
  - { at: 5s, do: request, request: "POST /cluster/brokers?force=true", body: '[0]' }
  - { at: 20s, do: resumeProcessing }
  - { at: 35s, do: request, request: "POST /cluster/brokers?replicationFactor=2", body: '[0,1]' }
faults:
  - { at: 2s, fault: broker.pause, target: { broker: 1 }, for: 5s }
  - { at: 4s, fault: broker.kill, target: { broker: 1 }, for: 10s }
  - { at: 30s, fault: broker.kill, target: { broker: 1 } }
expect:
  - { that: answer, step: 1, status: 0, because: broker 1 must miss the pause }
seeds: { demo: 1, ci: 2, nightly: 10 }
