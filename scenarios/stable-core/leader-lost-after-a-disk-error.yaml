# Only the follower whose disk has just failed has the whole log.
apiVersion: waggle/v1alpha1
name: leader-lost-after-a-disk-error
question: Does a replica take over after a disk error if no other can?
heal: coreFirst
verify: brief
cluster: { preset: small, costs: fast, version: generic, logSegmentSize: 128KiB }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 2s, for: 22s, fault: broker.kill, target: { broker: 2 } }
  - { at: 22s, for: 2s, fault: disk.syncError, probability: 100%, target: { broker: 1 } }
  - { at: 23s, for: 15s, fault: broker.kill, target: { broker: 0 } }
expect:
  - { that: reached, event: role.leader, min: 1 }
seeds: { demo: 1, ci: 10, nightly: 200 }
