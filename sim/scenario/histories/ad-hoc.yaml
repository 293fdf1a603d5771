  - bpmn: builtin:ad-hoc
    commands:
      - { when: INCIDENT.CREATED, send: VARIABLE_DOCUMENT.UPDATE, for: instance, value: { variables: { ready: true } } }
      - { when: INCIDENT.CREATED, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.CREATED, nth: 2, send: VARIABLE_DOCUMENT.UPDATE, for: instance,
          value: { variables: { hook: equip } } }
      - { when: INCIDENT.CREATED, nth: 2, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: JOB.CREATED, send: JOB.FAIL, value: { retries: 0 } }
      - { when: JOB.FAILED, send: JOB.UPDATE_RETRIES, value: { retries: 1 } }
      - { when: INCIDENT.CREATED, nth: 3, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, nth: 3, send: JOB.COMPLETE, for: job }
      - { when: USER_TASK.CREATED, send: PROCESS_INSTANCE.CANCEL, for: instance }
