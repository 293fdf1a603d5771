spring.config.import: [more/one.yaml, "optional:file:absent.yaml", "file:${SECOND}"]
zeebe.broker.exporters.mine:
  className: A
  jarPath: a.jar
  args: { a: main, b: main, c: main, d: main, e: main, f: main, g: main, h: main, i: main }
---
zeebe.broker.exporters.mine.args: { e: later-document, f: later-document }
