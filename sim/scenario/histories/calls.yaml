  # Two incidents are on the process itself, and one is in the called instance.
  - bpmn: builtin:calls
    tenant: acme
    tags: [priority.high, region-eu]
    businessId: invoice
    answers: [{ for: calls, variables: { amount: 120 } }]
    commands:
      - { when: INCIDENT.CREATED, send: VARIABLE_DOCUMENT.UPDATE, for: instance,
          value: { variables: { hook: prepare }, updateSemantics: LOCAL } }
      - { when: INCIDENT.CREATED, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: JOB.CREATED, send: JOB.FAIL, value: { retries: 0, errorMessage: timed out } }
      - { when: JOB.FAILED, send: JOB.UPDATE_RETRIES, value: { retries: 1 } }
      - { when: INCIDENT.CREATED, nth: 2, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, nth: 2, send: JOB.COMPLETE, for: job }
  - bpmn: builtin:called
    tenant: acme
    commands:
      - { when: JOB.CREATED, send: JOB_BATCH.ACTIVATE,
          value: { type: payment, worker: cashier, timeout: 60000, maxJobsToActivate: 1, tenantIds: [acme] } }
      - { when: JOB.CREATED, after: 60ms, send: JOB.FAIL,
          value: { retries: 0, errorMessage: card declined } }
      - { when: JOB.FAILED, send: PROCESS_INSTANCE.CANCEL, for: instance }
      - { when: JOB.FAILED, after: 40ms, send: JOB.UPDATE_RETRIES, value: { retries: 2 } }
      - { when: INCIDENT.CREATED, after: 100ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, send: JOB.COMPLETE, for: job, value: { variables: { amount: 99.5 } } }
