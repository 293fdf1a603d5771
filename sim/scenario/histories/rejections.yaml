  - bpmn: builtin:rejections
    commands:
      # The job times out, backs off, and then has an incident.
      - { when: JOB.CREATED, send: JOB_BATCH.ACTIVATE,
          value: { type: printing, worker: "Drucker №2", timeout: 100, maxJobsToActivate: 5, variables: [copies] } }
      - { when: JOB.TIMED_OUT, send: JOB.FAIL,
          value: { retries: 2, retryBackoff: 100, errorMessage: "Нет бумаги 🐝", variables: { tray: 2 } } }
      - { when: JOB.RECURRED_AFTER_BACKOFF, send: JOB.FAIL,
          value: { retries: 0, errorMessage: "Papierstau in Fach 2:\n\tKlappe \"B\" öffnen" } }
      - { when: INCIDENT.CREATED, send: JOB.COMPLETE, for: job }
      - { when: INCIDENT.CREATED, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.CREATED, send: JOB.UPDATE_RETRIES, for: job, value: { retries: 0 } }
      - { when: INCIDENT.CREATED, after: 60ms, send: JOB.UPDATE_RETRIES, for: job, value: { retries: 1 } }
      - { when: INCIDENT.CREATED, after: 100ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, send: JOB.COMPLETE, for: job }
      # The user task is claimed by two users, reassigned and updated.
      - { when: USER_TASK.CREATED, send: USER_TASK.CLAIM, value: { assignee: ada } }
      - { when: USER_TASK.ASSIGNED, send: USER_TASK.CLAIM, value: { assignee: max } }
      - { when: USER_TASK.ASSIGNED, after: 60ms, send: USER_TASK.ASSIGN, value: { assignee: "José", action: delegate } }
      - { when: USER_TASK.ASSIGNED, nth: 2, send: USER_TASK.UPDATE,
          value: { changedAttributes: [candidateUsersList, dueDate, priority], candidateUsersList: [jo, max],
                   dueDate: "2099-06-30T17:30+02:00", priority: 0 } }
      - { when: USER_TASK.UPDATED, send: VARIABLE_DOCUMENT.UPDATE, for: element,
          value: { variables: { tray: 3 }, updateSemantics: LOCAL } }
      - { when: USER_TASK.UPDATED, after: 60ms, send: USER_TASK.COMPLETE }
      # These come too late.
      - { when: INCIDENT.RESOLVED, send: INCIDENT.RESOLVE }
      - { when: JOB.COMPLETED, send: JOB.COMPLETE, value: { variables: { pages: 1 } } }
      - { when: JOB.COMPLETED, send: JOB.FAIL, value: { retries: 0, errorMessage: "too late" } }
      - { when: JOB.COMPLETED, send: JOB.THROW_ERROR, value: { errorCode: LOST } }
      - { when: JOB.COMPLETED, send: JOB.UPDATE_RETRIES, value: { retries: 3 } }
      - { when: USER_TASK.COMPLETED, send: USER_TASK.ASSIGN, value: { assignee: max } }
      - { when: USER_TASK.COMPLETED, send: USER_TASK.UPDATE, value: { changedAttributes: [priority], priority: 10 } }
      - { when: USER_TASK.COMPLETED, send: USER_TASK.COMPLETE }
      - { when: USER_TASK.COMPLETED, send: PROCESS_INSTANCE.CANCEL, for: instance }
      - { when: USER_TASK.COMPLETED, send: VARIABLE_DOCUMENT.UPDATE, for: instance, value: { variables: { tray: 4 } } }
      # These are invalid at any time.
      - { when: JOB.CREATED, send: PROCESS_INSTANCE_CREATION.CREATE, for: nothing, value: { bpmnProcessId: missing } }
      - { when: JOB.CREATED, send: RESOURCE_DELETION.DELETE }
      - { when: JOB.CREATED, send: DEPLOYMENT.CREATE }
      - { when: JOB.CREATED, send: JOB_BATCH.ACTIVATE, value: { type: printing, worker: idle, timeout: 100 } }
      - { when: JOB.CREATED, send: MESSAGE.PUBLISH,
          value: { name: printed, correlationKey: D-1, messageId: M-1, timeToLive: 5000 } }
      - { when: JOB.CREATED, after: 60ms, send: MESSAGE.PUBLISH,
          value: { name: printed, correlationKey: D-1, messageId: M-1, timeToLive: 5000 } }
