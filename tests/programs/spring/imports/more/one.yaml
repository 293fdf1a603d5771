spring.config.import: nested.yaml
spring.profiles.active: live
zeebe.broker.exporters.mine.args: { b: one, c: one, d: one, e: one }
