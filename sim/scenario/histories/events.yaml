  - bpmn: builtin:events
    tenant: globex
    answers:
      - { for: events, variables: { supplier: S-1, driver: 42 } }
      - { for: mail }
      - { for: carrier, variables: { carrier: [rail, road] } }
    commands:
      - { when: PROCESS_MESSAGE_SUBSCRIPTION.CREATED, where: { messageName: quote }, send: MESSAGE.PUBLISH,
          value: { name: quote, correlationKey: S-1, timeToLive: 0, tenantId: globex, variables: { quote: 7 } } }
      - { when: PROCESS_MESSAGE_SUBSCRIPTION.CREATED, where: { messageName: update }, send: MESSAGE.PUBLISH,
          value: { name: update, correlationKey: "42", timeToLive: 0, tenantId: globex } }
      - { when: PROCESS_INSTANCE.ELEMENT_COMPLETED, where: { elementId: finished }, after: 500ms,
          send: SIGNAL.BROADCAST, value: { signalName: unheard, variables: { reason: test } } }
      - { when: JOB.CREATED, where: { type: driving }, after: 1500ms, send: JOB.THROW_ERROR,
          value: { errorCode: LOST, errorMessage: "Colis égaré", variables: { attempts: 3 } } }
      - { when: PROCESS_INSTANCE.ELEMENT_COMPLETED, where: { elementId: events }, send: MESSAGE.PUBLISH,
          value: { name: ordered, correlationKey: O-1, timeToLive: 0, tenantId: globex, variables: { size: 2 } } }
      - { when: PROCESS_INSTANCE.ELEMENT_COMPLETED, where: { elementId: events }, send: MESSAGE.PUBLISH,
          value: { name: request, timeToLive: 0 } }
  - bpmn: builtin:triggered
    tenant: globex
    commands:
      - { when: PROCESS_INSTANCE.ELEMENT_COMPLETED, where: { elementId: by-message }, after: 100ms,
          send: RESOURCE_DELETION.DELETE, for: definition, value: { tenantId: globex } }
  - bpmn: builtin:follow-up
