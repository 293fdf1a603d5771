  - bpmn: builtin:cancellation
    answers: [{ for: cancellation, variables: { parcel: P-17 } }]
    commands:
      - { when: JOB.CREATED, send: JOB.FAIL, value: { retries: 0, errorMessage: no address } }
      - { when: USER_TASK.CREATED, after: 100ms, send: PROCESS_INSTANCE.CANCEL, for: instance }
