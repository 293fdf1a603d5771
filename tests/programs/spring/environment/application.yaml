shared: { port: 9092, host: "${SINK_HOST}" }
zeebe:
  broker:
    exporters:
      kafka:
        className: com.example.Kafka
        jarPath: kafka.jar
        args:
          maxSize: 1
          maxAge: 2
          topics: [a, b, c]
          producer: { servers: "${shared.host}:${shared.port}", clientId: zeebe }
          bulkConfig: { size: 1, delay: 2 }
          relaxed: ${sink.host}
          standard: ${NOT_SET:${NOR_THIS:a:b}}
          empty: ${NOT_SET:}
          unknown: ${run.folder}/x
      myExp: { className: com.example.Mine, jarPath: mine.jar, args: { a: 1 } }
