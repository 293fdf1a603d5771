apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters:
  - id: e
    type: recorder
    args:
      a: no
      b: 010
      c: 0x1F
      d: 1_000
      e: 12:30
      f: 1e3
      g: ~
      h: 2001-12-14
      on: 1
      ok: [yes-man, "no", 'off', 1.5, -3, 10.0e+3, null, true, 0, v1.0]
