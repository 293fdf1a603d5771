# The file fault that needs SQLite, for tests/cluster/reach_everything_suite.py.
apiVersion: waggle/v1alpha1
name: all-faults-lock
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 4s }]
verify: brief
exporters:
  - id: inserter
    type: stdio
    command: [python3, -BS, exporter.py]
    args: { design: Sqlite, folder: "${run.folder}" }
    sink:
      contents: sqlite3 -separator " " "${run.folder}/sink.db" "SELECT * FROM seen"
faults: [{ at: 1s, fault: file.locked, by: writer, times: 1, for: 3s }]
