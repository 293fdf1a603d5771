# Question: does the database hold every acknowledged record, however the exporter's process ended?
#
#   cc -fPIC -shared $(pkg-config --cflags waggle-exporter) exporter.c -lsqlite3 -o libsqlite-exporter.so
#   waggle run scenario.yaml
#
# With `acks: early` in `args`, the exporter loses records and the run fails.
apiVersion: waggle/v1alpha1
name: sqlite
question: Does the database hold every acknowledged record, however the exporter's process ended?
workload: [{ process: one-task, rate: 10/s }]
exporters:
  - id: sqlite
    path: ./libsqlite-exporter.so
    args: { folder: "${run.folder}", bulk: 50 }
    sink:
      contents: >-
        for db in "${run.folder}"/*.db; do
        sqlite3 -separator " " "$db" "SELECT partition, position FROM records";
        done
faults:
  - { at: 15s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 40s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
