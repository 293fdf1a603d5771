apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
exporters:
  - { id: a, path: ./a.so, args: { folder: "${run.folder}/a", home: "${HOME}" } }
  - { id: b, path: ./b.so, args: { folder: "${run.foldr}/b" } }
