apiVersion: waggle/v1alpha1
name: bad
workload:
  - { process: one-task, rate: 1/s, until: 5s, migrations: 5% }
  - { process: one-task, rate: 1/s, until: 5s, migrateTo: one-task }
