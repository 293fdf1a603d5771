apiVersion: waggle/v1alpha1
name: x
processes:
  - id: p
    steps:
      - { timer: a, after: 1s, forEach: b }
      - { task: c, item: d }
