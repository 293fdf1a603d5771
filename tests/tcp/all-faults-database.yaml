# Each database fault once, for tests/cluster/reach_everything_suite.py, which starts PostgreSQL.
apiVersion: waggle/v1alpha1
name: all-faults-database
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 10s }]
verify: brief
exporters:
  - id: postgres
    type: stdio
    command: [python3, -BS, ../kit/table/to_postgres.py]
    args: { host: "${sink.host}", port: "${sink.port}", run: "${run.folder}" }
    sink:
      proxy: 127.0.0.1:${env.POSTGRES_PORT}
      contents: >-
        psql -h 127.0.0.1 -p ${env.POSTGRES_PORT} -U postgres -XAtF ' '
        -c "SELECT part, pos FROM records WHERE run = '${run.folder}'"
  - id: rewound
    type: stdio
    command: [python3, -BS, ../database/to_database.py]
    args: { url: "${sink.url}", replays: false }
    sink: { database: "postgresql://postgres@127.0.0.1:${env.POSTGRES_PORT}/template1" }
tolerate: [{ invariant: sink-loss, blame: sink, max: 1, reason: db.rewind loses writes }]
faults:
  - { at: 2s, fault: db.rewind, exporter: rewound, for: 3s }
  - { after: { event: db.connect, nth: 1 }, fault: db.overloaded, times: 1 }
  - { after: { event: db.write, nth: 3 }, fault: db.error, error: deadlock, times: 1 }
  - { after: { event: db.commit, nth: 3 }, fault: db.shutdown, times: 1 }
  - { at: 7s, fault: db.readOnly, times: 1 }
