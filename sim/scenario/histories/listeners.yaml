  - bpmn: builtin:listeners
    answers: [{ for: clean-up }]
    commands:
      - { when: JOB.CREATED, where: { type: prepare }, send: JOB.FAIL, value: { retries: 0 } }
      - { when: JOB.FAILED, send: JOB.UPDATE_RETRIES, value: { retries: 1 } }
      - { when: INCIDENT.CREATED, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, send: JOB.COMPLETE, for: job, value: { variables: { items: [1] } } }
      - { when: JOB.CREATED, where: { type: packing }, send: PROCESS_INSTANCE.CANCEL, for: instance }
