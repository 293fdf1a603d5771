spring.config.import: one.yaml
zeebe.broker.exporters.mine.args: { i: nested }
