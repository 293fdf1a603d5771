  # Each transition that can be denied is denied once.
  - bpmn: builtin:approval
    tenant: acme
    tags: [finance]
    businessId: request
    commands:
      - { when: JOB.CREATED, where: { type: on-creating }, send: JOB.COMPLETE,
          value: { result: { correctedAttributes: [priority, candidateGroupsList, candidateUsersList],
                             corrections: { priority: 20, candidateGroupsList: [legal], candidateUsersList: [jo] } } } }
      - { when: USER_TASK.CREATED, where: { elementId: approve }, send: USER_TASK.ASSIGN, value: { assignee: max } }
      - { when: JOB.CREATED, where: { type: on-assigning }, send: JOB.COMPLETE,
          value: { result: { denied: true, deniedReason: "außer Haus" } } }
      - { when: USER_TASK.ASSIGNMENT_DENIED, send: USER_TASK.CLAIM, value: { assignee: ada } }
      - { when: JOB.CREATED, where: { type: on-assigning }, nth: 2, send: JOB.COMPLETE,
          value: { result: { correctedAttributes: [assignee, dueDate, followUpDate],
                             corrections: { assignee: jo, dueDate: "2099-03-01T09:00Z", followUpDate: "2099-02-01T09:00Z" } } } }
      - { when: USER_TASK.ASSIGNED, send: USER_TASK.UPDATE, value: { changedAttributes: [priority], priority: 100 } }
      - { when: JOB.CREATED, where: { type: on-updating }, send: JOB.COMPLETE, value: { result: { denied: true } } }
      - { when: USER_TASK.UPDATE_DENIED, send: USER_TASK.COMPLETE }
      - { when: JOB.CREATED, where: { type: on-completing }, send: JOB.COMPLETE, value: { result: { denied: true } } }
      - { when: USER_TASK.COMPLETION_DENIED, send: USER_TASK.COMPLETE, value: { variables: { approved: true } } }
      - { when: JOB.CREATED, where: { type: on-completing }, nth: 2, send: JOB.FAIL, value: { retries: 0 } }
      - { when: JOB.FAILED, send: JOB.UPDATE_RETRIES, value: { retries: 1 } }
      - { when: INCIDENT.CREATED, after: 60ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, send: JOB.COMPLETE, for: job }
      - { when: USER_TASK.CREATED, where: { elementId: archive }, send: PROCESS_INSTANCE.CANCEL, for: instance }
      - { when: JOB.CREATED, where: { type: on-canceling }, send: JOB.COMPLETE }
