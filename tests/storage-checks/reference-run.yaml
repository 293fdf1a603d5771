apiVersion: waggle/v1alpha1
name: reference-run
question: Are an exporter's counters the same after a restart as without one?
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 8s }]
verify: brief
exporters:
  - id: counter
    type: stdio
    command: [python3, -B, planted_exporter.py]
    args: { design: counter, db: "${run.folder}/sink.db" }
    sink:
      state: sqlite3 "${run.folder}/sink.db" "SELECT * FROM rows"
faults: [{ at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }]
