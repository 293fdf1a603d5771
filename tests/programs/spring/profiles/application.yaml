spring.config.activate.on-profile: late
zeebe.broker.exporters.mine.args.namedInALaterDocument: true
---
spring.profiles: { active: "${STAGE:test}, late", include: [extra], group: { live: "eu, db", eu: [west] } }
zeebe.broker.exporters.mine: { className: A, jarPath: a.jar, args: { order: first } }
---
spring.config.activate.on-profile: extra
zeebe.broker.exporters.mine.args: { included: true, order: extra }
---
spring.config.activate.on-profile: west
zeebe.broker.exporters.mine.args: { inANestedGroup: true, order: west }
---
spring.config.activate.on-profile: "test | ! db"
zeebe.broker.exporters.mine.args.inactive: true
---
spring.config.activate.on-profile: added
zeebe.broker.exporters.mine.args.includedByVariable: true
---
spring.config.activate.on-cloud-platform: kubernetes
zeebe.broker.exporters.mine.args.kubernetes: true
