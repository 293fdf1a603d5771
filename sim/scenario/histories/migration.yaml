  # The instance is migrated with an open incident, and then modified twice.
  - bpmn: builtin:migration
    tenant: acme
    tags: [parcel]
    answers: [{ for: migration, variables: { parcel: P-18 } }]
    commands:
      - { when: JOB.CREATED, send: JOB.FAIL, value: { retries: 0, errorMessage: no boxes } }
      - { when: INCIDENT.CREATED, send: PROCESS_INSTANCE_MIGRATION.MIGRATE, for: element }
      - { when: INCIDENT.CREATED, after: 100ms, send: PROCESS_INSTANCE_MIGRATION.MIGRATE, for: instance,
          migrateTo: migration-target,
          value: { mappingInstructions: [
            { sourceElementId: pack, targetElementId: pack2 },
            { sourceElementId: check, targetElementId: check2 },
            { sourceElementId: courier, targetElementId: courier2 },
            { sourceElementId: late, targetElementId: late2 },
            { sourceElementId: changed, targetElementId: changed2 },
            { sourceElementId: stopped, targetElementId: stopped2 }] } }
  - bpmn: builtin:migration-target
    tenant: acme
    commands:
      - { when: USER_TASK.MIGRATED, send: PROCESS_INSTANCE_MODIFICATION.MODIFY,
          value: { activateInstructions: [{ elementId: unknown }] } }
      - { when: USER_TASK.MIGRATED, after: 60ms, send: PROCESS_INSTANCE_MODIFICATION.MODIFY, for: element }
      - { when: USER_TASK.CANCELED, send: PROCESS_INSTANCE_MODIFICATION.MODIFY, for: instance,
          value: { activateInstructions: [{ elementId: repack,
                                            variableInstructions: [{ elementId: rework, variables: { parcel: P-19 } }] }] } }
      - { when: JOB.CREATED, send: JOB.COMPLETE }
      - { when: INCIDENT.MIGRATED, send: JOB.UPDATE_RETRIES, for: job, value: { retries: 1 } }
      - { when: INCIDENT.MIGRATED, after: 200ms, send: INCIDENT.RESOLVE }
      - { when: INCIDENT.RESOLVED, send: JOB.COMPLETE, for: job }
  - bpmn: builtin:migration-called
    tenant: acme
    commands:
      # Versions that cannot migrate a compensation reject this.
      - { when: USER_TASK.CREATED, after: 500ms, send: PROCESS_INSTANCE_MIGRATION.MIGRATE, for: instance,
          migrateTo: migration-called,
          value: { mappingInstructions: [{ sourceElementId: deliver, targetElementId: deliver },
                                         { sourceElementId: reserve, targetElementId: reserve }] } }
      - { when: USER_TASK.CREATED, after: 600ms, send: USER_TASK.COMPLETE }
