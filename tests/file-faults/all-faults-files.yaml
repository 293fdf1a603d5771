# Each file fault once, for tests/cluster/reach_everything_suite.py.
apiVersion: waggle/v1alpha1
name: all-faults-files
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 10s }]
verify: brief
exporters:
  - id: appender
    type: stdio
    command: [python3, -BS, exporter.py]
    args: { design: Append, folder: "${run.folder}" }
    sink:
      contents: cat "${run.folder}"/*.txt
faults:
  - { after: { event: file.write, nth: 1 }, fault: file.error, times: 1 }
  - { after: { event: file.write, nth: 3 }, fault: file.shortWrite, times: 1 }
  - { after: { event: file.sync, nth: 4 }, fault: file.syncError, times: 1 }
