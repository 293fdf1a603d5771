apiVersion: waggle/v1alpha1
name: isolate
workload:
  - { process: one-task, rate: 1/s, until: 1m }
exporters:
  - { id: built-in, type: recorder, isolate: process }
  - { id: told, path: ./none.so, sink: { contents: "./list" }, isolate: none }
  - { id: unknown, path: ./none.so, isolate: thread }
