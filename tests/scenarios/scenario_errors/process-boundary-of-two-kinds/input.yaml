apiVersion: waggle/v1alpha1
name: x
processes:
  - id: p
    steps:
      - { task: a, boundary: [{ timer: b, error: c }, { timer: d }, { error: a, after: 1s }] }
      - { task: e, boundary: [{ message: m }, { timer: t, after: 1s, key: k }, { message: o, key: k, code: C }] }
