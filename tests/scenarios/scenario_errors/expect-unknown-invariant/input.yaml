apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
expect:
  - { that: violation, invariant: ack-sound, because: "a typo" }
  - { that: violation, invariant: nothing-like-it, because: "made up" }
