  # The first job has two incidents, and then activates two tools, of which one is cancelled.
  - bpmn: builtin:agent
    tenant: acme
    commands:
      - { when: JOB.CREATED, where: { type: assistant }, send: JOB.THROW_ERROR, value: { errorCode: QUOTA } }
      - { when: INCIDENT.CREATED, where: { errorType: UNHANDLED_ERROR_EVENT }, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, where: { errorType: UNHANDLED_ERROR_EVENT }, send: JOB.FAIL, for: job,
          value: { retries: 0 } }
      - { when: JOB.FAILED, send: JOB.UPDATE_RETRIES, value: { retries: 1 } }
      - { when: INCIDENT.CREATED, where: { errorType: AD_HOC_SUB_PROCESS_NO_RETRIES }, after: 60ms,
          send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, where: { errorType: AD_HOC_SUB_PROCESS_NO_RETRIES }, send: JOB.COMPLETE, for: job,
          value: { result: { type: AD_HOC_SUB_PROCESS,
                             activateElements: [{ elementId: look-up, variables: { query: "naïve" } }, { elementId: ask }] } } }
      - { when: INCIDENT.CREATED, where: { errorType: EXTRACT_VALUE_ERROR }, send: VARIABLE_DOCUMENT.UPDATE,
          for: instance, value: { variables: { ready: true } } }
      - { when: INCIDENT.CREATED, where: { errorType: EXTRACT_VALUE_ERROR }, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: JOB.CREATED, where: { type: assistant }, nth: 2, send: AD_HOC_SUB_PROCESS_INSTRUCTION.ACTIVATE,
          for: element, value: { activateElements: [{ elementId: unknown }], tenantId: acme } }
      - { when: JOB.CREATED, where: { type: assistant }, nth: 2, send: AD_HOC_SUB_PROCESS_INSTRUCTION.ACTIVATE,
          for: instance }
      - { when: JOB.CREATED, where: { type: assistant }, nth: 2, after: 60ms, send: JOB.COMPLETE,
          value: { result: { type: AD_HOC_SUB_PROCESS, completionConditionFulfilled: true, cancelRemainingInstances: true } } }
