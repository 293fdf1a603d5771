# The remaining majority includes a follower that knows that it is far behind.
apiVersion: waggle/v1alpha1
name: leader-lost-while-a-follower-catches-up
question: Is a leader elected if one of the two remaining replicas is still catching up?
heal: coreFirst
verify: brief
cluster: { preset: small, costs: fast, version: generic, network: { latency: 50ms } }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s, variables: 16KiB }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 2s, for: 18s, fault: broker.kill, target: { broker: 2 } }
  - { after: { event: broker.restart, delay: 2600ms }, for: 15s, fault: broker.kill, target: { broker: 0 } }
expect:
  - { that: reached, event: role.leader, min: 1 }
seeds: { demo: 1, ci: 10, nightly: 200 }
