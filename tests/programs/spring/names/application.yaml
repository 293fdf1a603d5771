zeebe.broker:
  exporters.first-one:
    class-name: com.example.First
    jar_path: /opt/first.jar
  exporters:
    secondOne:
      CLASSNAME: com.example.Second
      jarpath: second.jar
      args:
        kebab-key: 1
        snake_key: 2
        a.b: 3
        a: { c: 4 }
        "[d.e]": 5
        f[0]: 6
zeebe.broker.exporters.first-one.args.url: here
