  - bpmn: builtin:ban
    commands:
      - { when: PROCESS_INSTANCE_CREATION.CREATED, after: 1400ms, send: PROCESS_INSTANCE.CANCEL, for: instance }
