  - bpmn: builtin:new-year
    answers: [{ for: closing, after: 2500ms }]
    commands:
      - { when: PROCESS_INSTANCE_CREATION.CREATED, send: MESSAGE.PUBLISH,
          value: { name: unanswered, correlationKey: U-1, timeToLive: 1000, variables: { year: old } } }
      - { when: PROCESS_INSTANCE_CREATION.CREATED, send: MESSAGE.PUBLISH,
          value: { name: unanswered, correlationKey: U-2, timeToLive: 1000, businessId: u-2 } }
      # This keeps the run going until the broker has looked for expired messages.
      - { when: PROCESS_INSTANCE_CREATION.CREATED, after: 1m, send: VARIABLE_DOCUMENT.UPDATE, for: instance }
