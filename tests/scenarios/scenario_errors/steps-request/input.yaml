apiVersion: waggle/v1alpha1
name: bad
workload: [{ process: one-task, rate: 20/s, until: 1m }]
steps:
  - { at: 20s, do: request }
  - { at: 20s, do: request, request: get /backups }
  - { at: 20s, do: request, request: GET backups }
  - { at: 20s, do: request, request: DELETE /backups/7, backup: 7 }
  - { at: 20s, do: listBackups, request: GET /backups }
