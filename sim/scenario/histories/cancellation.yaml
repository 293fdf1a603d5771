  - bpmn: builtin:cancellation
    answers: [{ for: cancellation, variables: { parcel: P-17 } }]
    commands:
      - { when: USER_TASK.CREATED, after: 100ms, send: PROCESS_INSTANCE.CANCEL, for: instance }
