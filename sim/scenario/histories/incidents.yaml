  # The last incident of each element is still open when the instance is cancelled.
  - bpmn: builtin:incidents
    commands:
      - { when: PROCESS_INSTANCE_CREATION.CREATED, after: 100ms, send: VARIABLE_DOCUMENT.UPDATE, for: instance,
          value: { variables: { ready: true } } }
      - { when: INCIDENT.CREATED, where: { errorType: IO_MAPPING_ERROR }, after: 200ms, send: INCIDENT.RESOLVE }
      - { when: PROCESS_INSTANCE_CREATION.CREATED, after: 400ms, send: VARIABLE_DOCUMENT.UPDATE, for: instance,
          value: { variables: { hook: check } } }
      - { when: INCIDENT.CREATED, where: { errorType: EXTRACT_VALUE_ERROR }, after: 500ms, send: INCIDENT.RESOLVE }
      - { when: JOB.CREATED, where: { jobKind: EXECUTION_LISTENER }, send: JOB.FAIL,
          value: { retries: 0, errorMessage: "Prüfung fehlgeschlagen" } }
      - { when: JOB.CREATED, where: { jobKind: BPMN_ELEMENT }, send: JOB.THROW_ERROR,
          value: { errorCode: UNKNOWN, errorMessage: "不明なエラー" } }
      - { when: INCIDENT.CREATED, where: { errorType: UNHANDLED_ERROR_EVENT }, send: INCIDENT.RESOLVE }
      - { when: JOB.ERROR_THROWN, after: 100ms, send: JOB.FAIL, value: { retries: 0 } }
      - { when: PROCESS_INSTANCE_CREATION.CREATED, after: 1s, send: PROCESS_INSTANCE.CANCEL, for: instance }
