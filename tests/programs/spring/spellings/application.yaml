site: { nodeId: 4, long-name: 5 }
zeebe.broker.exporters.mine:
  className: A
  jarPath: a.jar
  args:
    max-size: 1
    max_age: 1
    otherCase: ${HTTP_PROXY:none}
    lowerCase: ${sink_url:none}
    nestedName: ${${WHICH}_URL}
    nestedUnset: ${${NOT_SET}_URL:none}
    exactName: ${site.nodeId:none}
    canonicalName: ${site.node-id:none}
    otherSpelling: ${site.longName:none}
    tagged: !!str 123
    taggedBoolean: !!str yes
    taggedNumber: !!int "7"
---
spring.config.activate.on-cloud-platform: kubernetes
zeebe.broker.exporters.mine.args.kubernetes: true
