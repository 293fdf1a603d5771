apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters: [{ id: mine, type: recorder }]
tolerate:
  - { invariant: ack-soundness, blame: plugins, max: 21, reason: "x" }
  - { invariant: liveness, partition: 2, max: 1, reason: "there is one" }
  - { invariant: liveness, exporter: other, max: 0, reason: "y" }
