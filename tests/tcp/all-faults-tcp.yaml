# Each TCP fault once, for tests/cluster/reach_everything_suite.py, which starts Redis.
apiVersion: waggle/v1alpha1
name: all-faults-tcp
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 60s }]
verify: brief
exporters:
  - id: redis
    type: stdio
    command: [python3, -BS, redis_exporter.py, "${sink.host}"]
    environment: { SINK_PORT: "${sink.port}" }
    args: { key: "${run.folder}", timeout: 1 }
    sink:
      proxy: 127.0.0.1:${env.REDIS_PORT}
      contents: redis-cli -h 127.0.0.1 -p ${env.REDIS_PORT} --raw LRANGE "${run.folder}" 0 -1
faults:
  - { after: { event: tcp.connect, nth: 1 }, fault: tcp.refuse, times: 1 }
  - { after: { event: tcp.request, nth: 3 }, fault: tcp.reset, times: 1 }
  - { after: { event: tcp.response, nth: 5 }, fault: tcp.responseLoss, times: 1 }
  - { after: { event: tcp.request, nth: 9 }, fault: tcp.lateRequest, times: 1 }
  - { after: { event: tcp.response, nth: 13 }, fault: tcp.stall, times: 1 }
  - { after: { event: tcp.request, nth: 19 }, fault: tcp.halfOpen, times: 1 }
