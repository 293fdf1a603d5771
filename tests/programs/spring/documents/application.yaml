spring.profiles.active: broker, staging
zeebe.broker.exporters.mine: { className: A, jarPath: a.jar, args: { maxSize: 1, list: [a, b] } }
---
zeebe.broker.exporters.mine: { class-name: B, args: { max-size: 2, list: [c] } }
---
spring.config.activate.on-profile: production
zeebe.broker.exporters.mine.args.production: true
---
spring.config.activate.on-profile: [test, staging]
zeebe.broker.exporters.mine.args.staging: true
---
spring.config.activate.on-profile: "!production"
zeebe.broker.exporters.mine.args.other: true
---
