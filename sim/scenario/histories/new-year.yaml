  - bpmn: builtin:new-year
    answers: [{ for: closing, after: 700ms }]
    commands:
      - { when: PROCESS_INSTANCE_CREATION.CREATED, send: MESSAGE.PUBLISH,
          value: { name: unanswered, correlationKey: U-1, timeToLive: 1000, variables: { year: old } } }
      - { when: PROCESS_INSTANCE_CREATION.CREATED, send: MESSAGE.PUBLISH,
          value: { name: unanswered, correlationKey: U-2, timeToLive: 1000 } }
