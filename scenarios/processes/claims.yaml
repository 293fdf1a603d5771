# Question: does each message, timer and error reach the right one of several competing events?
#
# One message both starts instances and is awaited by them. The timer's cycle began years ago, and
# misses rounds while the cluster is down.
apiVersion: waggle/v1alpha1
name: claims
question: Does each message, timer and error reach the right one of several competing events?
cluster: { preset: small, costs: fast, version: generic, partitions: 2, distributionInterval: 1s }
anyMoment: off
processes:
  - bpmn: claim.bpmn
    answers:
      - { for: inspect, weight: 8 }
      - { for: inspect, error: FRAUD }
      - { for: inspect, error: LOST }
      - { for: amend, variables: { amended: true } }
workload:
  - { process: claim, rate: 1/s, until: 40s, trickle: 4s, messages: { shared: 30%, ttl: 20s } }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 12s, fault: cluster.powerLoss, for: 10s }
seeds: { demo: 1, ci: 5, nightly: 200 }
