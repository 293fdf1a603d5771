/* The properties that versions after 8.6 added to its value types, and all properties of the newer
 * value types. A row begins with the version that introduced it.
 *
 * Names and types are those of the protocol library's getters. Order, stored names and defaults
 * were compared with a real journal where it has the property (docs/reference/fidelity.md);
 * elsewhere the order is alphabetical, and a default is -1, false, empty or a valid constant. */
#include "waggle/codec/value_tables.h"
#include "waggle/codec/values.h"

#define ROW(since_, wire, kind_, text_, ...)                                                       \
    {.name = wire, .name_len = sizeof wire - 1, .since = since_, .kind = kind_, .text = text_,     \
     .text_len = sizeof text_ - 1, __VA_ARGS__}
#define OTHER(since, wire, kind, text) ROW(WG_ZEEBE_##since, wire, kind, text, .number = 0)
#define LONG(since, wire) ROW(WG_ZEEBE_##since, wire, WG_P_INT64, "", .number = -1)
#define INT(since, wire, default_) ROW(WG_ZEEBE_##since, wire, WG_P_INT32, "", .number = (default_))
#define FLAG(since, wire) OTHER(since, wire, WG_P_BOOL, "")
#define TEXT(since, wire) OTHER(since, wire, WG_P_STR, "")
#define TENANT(since) OTHER(since, "tenantId", WG_P_STR, WG_DEFAULT_TENANT)
#define ENUM(since, wire, constant) OTHER(since, wire, WG_P_ENUM, constant)
#define NESTED(since, wire, kind, schema) ROW(WG_ZEEBE_##since, wire, kind, "", .element = (schema))
#define LIST(since, wire, kind) ROW(WG_ZEEBE_##since, wire, WG_P_ARRAY, "", .element_kind = (kind))
#define MAPS(since, wire, schema)                                                                  \
    ROW(WG_ZEEBE_##since, wire, WG_P_ARRAY, "", .element_kind = WG_P_MAP, .element = (schema))
#define MAPS_BEFORE_TENANT(since, wire, schema)                                                    \
    ROW(WG_ZEEBE_##since, wire, WG_P_ARRAY, "", .element_kind = WG_P_MAP, .element = (schema),     \
        .before_tenant = true)
#define TABLE(name) {.properties = name##_rows, .count = sizeof name##_rows / sizeof *name##_rows}

/* clang-format off */
/* --- maps inside values --- */

/* USAGE_METRIC has one entry for each tenant. */
static const struct wg_property tenant_counter_rows[] = {LONG(8_8, WG_DEFAULT_TENANT)};
static const struct wg_schema tenant_counter = TABLE(tenant_counter);
static const struct wg_property tenant_set_rows[] = {LIST(8_8, WG_DEFAULT_TENANT, WG_P_INT64)};
static const struct wg_schema tenant_set = TABLE(tenant_set);

static const struct wg_property job_result_corrections_rows[] = {
    TEXT(8_8, "assignee"), TEXT(8_8, "dueDate"), TEXT(8_8, "followUpDate"),
    LIST(8_8, "candidateUsersList", WG_P_STR), LIST(8_8, "candidateGroupsList", WG_P_STR),
    INT(8_8, "priority", -1),
};
static const struct wg_schema job_result_corrections = TABLE(job_result_corrections);

static const struct wg_property job_result_activate_element_rows[] = {
    TEXT(8_8, "elementId"), OTHER(8_8, "variables", WG_P_DOC, ""),
};
static const struct wg_schema job_result_activate_element = TABLE(job_result_activate_element);

static const struct wg_property job_result_rows[] = {
    ENUM(8_8, "type", "USER_TASK"), FLAG(8_8, "denied"),
    NESTED(8_8, "corrections", WG_P_MAP, &job_result_corrections),
    LIST(8_8, "correctedAttributes", WG_P_STR), TEXT(8_8, "deniedReason"),
    MAPS(8_8, "activateElements", &job_result_activate_element),
    FLAG(8_8, "isCompletionConditionFulfilled"), FLAG(8_8, "isCancelRemainingInstances"),
};
static const struct wg_schema job_result = TABLE(job_result);

static const struct wg_property job_secret_reference_rows[] = {
    TEXT(8_10, "path"), TEXT(8_10, "secretReference"), TEXT(8_10, "storeId"),
};
static const struct wg_schema job_secret_reference = TABLE(job_secret_reference);

static const struct wg_property resource_metadata_rows[] = {
    OTHER(8_7, "checksum", WG_P_BIN, ""), LONG(8_7, "deploymentKey"), TEXT(8_7, "resourceId"),
    LONG(8_7, "resourceKey"), TEXT(8_7, "resourceName"), TENANT(8_7), INT(8_7, "version", -1),
    TEXT(8_7, "versionTag"), FLAG(8_7, "isDuplicate"),
};
static const struct wg_schema resource_metadata = TABLE(resource_metadata);

static const struct wg_property variable_source_rows[] = {
    ENUM(8_10, "type", "UNKNOWN"),
};
static const struct wg_schema variable_source = TABLE(variable_source);

static const struct wg_property creation_runtime_instruction_rows[] = {
    TEXT(8_8, "afterElementId"), ENUM(8_8, "type", "TERMINATE_PROCESS_INSTANCE"),
};
static const struct wg_schema creation_runtime_instruction = TABLE(creation_runtime_instruction);

static const struct wg_property modification_variable_instruction_rows[] = {
    TEXT(8_8, "elementId"), OTHER(8_8, "variables", WG_P_DOC, ""),
};
static const struct wg_schema modification_variable_instruction =
    TABLE(modification_variable_instruction);

static const struct wg_property modification_move_instruction_rows[] = {
    TEXT(8_8, "sourceElementId"), TEXT(8_8, "targetElementId"), LONG(8_10, "ancestorScopeKey"),
    LONG(8_10, "sourceElementInstanceKey"),
    MAPS(8_10, "variableInstructions", &modification_variable_instruction),
    FLAG(8_10, "inferAncestorScopeFromSourceHierarchy"),
    FLAG(8_10, "useSourceParentKeyAsAncestorScopeKey"),
};
static const struct wg_schema modification_move_instruction = TABLE(modification_move_instruction);

static const struct wg_property migration_mapping_instruction_rows[] = {
    TEXT(8_8, "sourceElementId"), TEXT(8_8, "targetElementId"),
};
static const struct wg_schema migration_mapping_instruction = TABLE(migration_mapping_instruction);

static const struct wg_property batch_migration_plan_rows[] = {
    MAPS(8_8, "mappingInstructions", &migration_mapping_instruction),
    LONG(8_8, "targetProcessDefinitionKey"),
};
static const struct wg_schema batch_migration_plan = TABLE(batch_migration_plan);

static const struct wg_property batch_modification_plan_rows[] = {
    MAPS(8_8, "moveInstructions", &modification_move_instruction),
};
static const struct wg_schema batch_modification_plan = TABLE(batch_modification_plan);

static const struct wg_property batch_job_update_plan_rows[] = {
    INT(8_10, "priority", -1), INT(8_10, "retries", -1), LONG(8_10, "timeout"),
};
static const struct wg_schema batch_job_update_plan = TABLE(batch_job_update_plan);

static const struct wg_property batch_item_rows[] = {
    LONG(8_8, "itemKey"), LONG(8_8, "processInstanceKey"), LONG(8_10, "rootProcessInstanceKey"),
};
static const struct wg_schema batch_item = TABLE(batch_item);

static const struct wg_property ad_hoc_activate_element_instruction_rows[] = {
    TEXT(8_8, "elementId"), OTHER(8_8, "variables", WG_P_DOC, ""),
};
static const struct wg_schema ad_hoc_activate_element_instruction =
    TABLE(ad_hoc_activate_element_instruction);

static const struct wg_property batch_error_rows[] = {
    TEXT(8_8, "message"), INT(8_8, "partitionId", -1), ENUM(8_8, "type", "QUERY_FAILED"),
};
static const struct wg_schema batch_error = TABLE(batch_error);

static const struct wg_property cluster_variable_secret_reference_rows[] = {
    TEXT(8_10, "path"), TEXT(8_10, "secretReference"), TEXT(8_10, "storeId"),
};
static const struct wg_schema cluster_variable_secret_reference =
    TABLE(cluster_variable_secret_reference);

static const struct wg_property conditional_started_process_instance_rows[] = {
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "processInstanceKey"),
};
static const struct wg_schema conditional_started_process_instance =
    TABLE(conditional_started_process_instance);

static const struct wg_property expression_secret_reference_rows[] = {
    TEXT(8_10, "secretReference"), TEXT(8_10, "storeId"),
};
static const struct wg_schema expression_secret_reference = TABLE(expression_secret_reference);

static const struct wg_property status_metrics_rows[] = {
    INT(8_10, "count", -1), LONG(8_10, "lastUpdatedAt"),
};
static const struct wg_schema status_metrics = TABLE(status_metrics);

static const struct wg_property job_metrics_rows[] = {
    INT(8_10, "jobTypeIndex", -1), MAPS(8_10, "statusMetrics", &status_metrics),
    INT(8_10, "tenantIdIndex", -1), INT(8_10, "workerNameIndex", -1),
};
static const struct wg_schema job_metrics = TABLE(job_metrics);

static const struct wg_property document_reference_metadata_rows[] = {
    TEXT(8_10, "contentType"), OTHER(8_10, "customProperties", WG_P_MAP, ""),
    LONG(8_10, "expiresAt"), TEXT(8_10, "fileName"), TEXT(8_10, "processDefinitionId"),
    LONG(8_10, "processInstanceKey"), LONG(8_10, "size"),
};
static const struct wg_schema document_reference_metadata = TABLE(document_reference_metadata);

static const struct wg_property document_reference_rows[] = {
    TEXT(8_10, "contentHash"), TEXT(8_10, "documentId"),
    NESTED(8_10, "metadata", WG_P_MAP, &document_reference_metadata), TEXT(8_10, "storeId"),
};
static const struct wg_schema document_reference = TABLE(document_reference);

static const struct wg_property history_message_content_rows[] = {
    ENUM(8_10, "contentType", "TEXT"),
    NESTED(8_10, "documentReference", WG_P_MAP, &document_reference),
    OTHER(8_10, "object", WG_P_RAW, ""), TEXT(8_10, "text"),
};
static const struct wg_schema history_message_content = TABLE(history_message_content);

static const struct wg_property agent_instance_definition_rows[] = {
    TEXT(8_10, "model"), TEXT(8_10, "provider"),
    MAPS(8_10, "systemPrompt", &history_message_content),
};
static const struct wg_schema agent_instance_definition = TABLE(agent_instance_definition);

static const struct wg_property agent_instance_limits_rows[] = {
    INT(8_10, "maxModelCalls", -1), LONG(8_10, "maxTokens"), INT(8_10, "maxToolCalls", -1),
};
static const struct wg_schema agent_instance_limits = TABLE(agent_instance_limits);

static const struct wg_property agent_instance_metrics_rows[] = {
    LONG(8_10, "cacheCreationTokenCount"), LONG(8_10, "cacheReadTokenCount"),
    LONG(8_10, "inputTokens"), INT(8_10, "modelCalls", -1), LONG(8_10, "outputTokens"),
    LONG(8_10, "reasoningTokenCount"), INT(8_10, "toolCalls", -1),
};
static const struct wg_schema agent_instance_metrics = TABLE(agent_instance_metrics);

static const struct wg_property agent_instance_tool_rows[] = {
    TEXT(8_10, "description"), TEXT(8_10, "elementId"), TEXT(8_10, "name"),
};
static const struct wg_schema agent_instance_tool = TABLE(agent_instance_tool);

static const struct wg_property history_metrics_rows[] = {
    LONG(8_10, "cacheCreationTokenCount"), LONG(8_10, "cacheReadTokenCount"),
    LONG(8_10, "durationMs"), LONG(8_10, "inputTokens"), LONG(8_10, "outputTokens"),
    LONG(8_10, "reasoningTokenCount"),
};
static const struct wg_schema history_metrics = TABLE(history_metrics);

static const struct wg_property history_embedded_tool_call_rows[] = {
    OTHER(8_10, "arguments", WG_P_MAP, ""), TEXT(8_10, "elementId"), TEXT(8_10, "toolCallId"),
    TEXT(8_10, "toolName"),
};
static const struct wg_schema history_embedded_tool_call = TABLE(history_embedded_tool_call);

static const struct wg_property message_start_lock_release_holder_rows[] = {
    TEXT(8_10, "bpmnProcessId"), TEXT(8_10, "correlationKey"), LONG(8_10, "processInstanceKey"),
    TENANT(8_10),
};
static const struct wg_schema message_start_lock_release_holder =
    TABLE(message_start_lock_release_holder);

static const struct wg_property nested_record_rows[] = {
    ENUM(8_10, "intent", "COMPLETE"), OTHER(8_10, "recordValue", WG_P_MAP, ""),
    ENUM(8_10, "valueType", "JOB"),
};
static const struct wg_schema nested_record = TABLE(nested_record);

/* --- value types --- */

static const struct wg_property job_rows[] = {
    NESTED(8_8, "result", WG_P_MAP, &job_result), LIST(8_8, "tags", WG_P_STR),
    TEXT(8_10, "businessId"), ENUM(8_10, "elementType", "UNSPECIFIED"), TEXT(8_10, "jobLeaseToken"),
    FLAG(8_10, "jobToUserTaskMigration"), INT(8_10, "priority", 0),
    LONG(8_10, "rootProcessInstanceKey"), MAPS(8_10, "secretReferences", &job_secret_reference),
    INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property deployment_rows[] = {
    MAPS_BEFORE_TENANT(8_7, "resourceMetadata", &resource_metadata),
};

static const struct wg_property process_instance_rows[] = {
    LIST(8_8, "elementInstancePath", WG_P_ARRAY), LIST(8_8, "processDefinitionPath", WG_P_INT64),
    LIST(8_8, "callingElementPath", WG_P_INT32), LIST(8_8, "tags", WG_P_STR),
    TEXT(8_10, "businessId"), LONG(8_10, "elementInstanceKey"), LONG(8_10, "resumeFromJobKey"),
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property incident_rows[] = {
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property message_rows[] = {
    TEXT(8_10, "businessId"),
};

static const struct wg_property message_subscription_rows[] = {
    TEXT(8_10, "businessId"), TEXT(8_10, "elementId"), ENUM(8_10, "elementType", "UNSPECIFIED"),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "rootProcessInstanceKey"),
    INT(8_10, "storageOrdinal", 0), LONG(8_10, "subscriptionKey"),
};

static const struct wg_property process_message_subscription_rows[] = {
    TEXT(8_10, "businessId"), FLAG(8_10, "closedForSuspend"),
    ENUM(8_10, "elementType", "UNSPECIFIED"), LONG(8_10, "processDefinitionKey"),
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
    LONG(8_10, "subscriptionKey"),
};

static const struct wg_property job_batch_rows[] = {
    ENUM(8_10, "tenantFilter", "PROVIDED"), FLAG(8_10, "withLease"),
};

static const struct wg_property timer_rows[] = {
    TEXT(8_10, "bpmnProcessId"), TEXT(8_10, "elementId"), ENUM(8_10, "elementType", "UNSPECIFIED"),
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property message_start_event_subscription_rows[] = {
    TEXT(8_10, "businessId"),
};

static const struct wg_property variable_rows[] = {
    LONG(8_10, "elementInstanceKey"), LONG(8_10, "rootProcessInstanceKey"),
    NESTED(8_10, "source", WG_P_MAP, &variable_source), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property process_instance_creation_rows[] = {
    MAPS_BEFORE_TENANT(8_8, "runtimeInstructions", &creation_runtime_instruction),
    LIST(8_8, "tags", WG_P_STR), TEXT(8_10, "businessId"), LONG(8_10, "elementInstanceKey"),
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property process_instance_result_rows[] = {
    LIST(8_8, "tags", WG_P_STR), TEXT(8_10, "businessId"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property process_event_rows[] = {
    INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property decision_requirements_rows[] = {
    LONG(8_10, "deploymentKey"),
};

static const struct wg_property decision_evaluation_rows[] = {
    TEXT(8_10, "businessId"), LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property process_instance_modification_rows[] = {
    TEXT(8_10, "bpmnProcessId"), LONG(8_10, "elementInstanceKey"),
    MAPS(8_10, "moveInstructions", &modification_move_instruction),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "rootProcessInstanceKey"),
    INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property signal_subscription_rows[] = {
    ENUM(8_10, "bpmnElementType", "UNSPECIFIED"), TEXT(8_10, "elementId"),
    LONG(8_10, "elementInstanceKey"), LONG(8_10, "processInstanceKey"),
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property resource_deletion_rows[] = {
    LONG(8_10, "batchOperationKey"), ENUM(8_10, "batchOperationType", "CANCEL_PROCESS_INSTANCE"),
    FLAG(8_10, "deleteHistory"), TEXT(8_10, "resourceId"),
    ENUM(8_10, "resourceType", "PROCESS_DEFINITION"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property process_instance_batch_rows[] = {
    LONG(8_10, "processDefinitionKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property user_task_rows[] = {
    TEXT(8_10, "businessId"), LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0),
    LIST(8_10, "tags", WG_P_STR),
};

static const struct wg_property process_instance_migration_rows[] = {
    TEXT(8_10, "bpmnProcessId"), LONG(8_10, "elementInstanceKey"),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "rootProcessInstanceKey"),
    INT(8_10, "storageOrdinal", 0), TENANT(8_10),
};

static const struct wg_property message_correlation_rows[] = {
    TEXT(8_10, "businessId"), LONG(8_10, "processDefinitionKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property authorization_rows[] = {
    LONG(8_8, "authorizationKey"), TEXT(8_8, "ownerId"), ENUM(8_8, "ownerType", "ROLE"),
    ENUM(8_8, "resourceMatcher", "ANY"), TEXT(8_8, "resourceId"),
    ENUM(8_8, "resourceType", "RESOURCE"), LIST(8_8, "permissionTypes", WG_P_ENUM),
    TEXT(8_10, "resourcePropertyName"),
};

static const struct wg_property resource_rows[] = {
    OTHER(8_8, "checksum", WG_P_BIN, ""), LONG(8_8, "deploymentKey"), FLAG(8_8, "isDuplicate"),
    TEXT(8_8, "resourceId"), LONG(8_8, "resourceKey"), TEXT(8_8, "resourceName"),
    TEXT(8_8, "resourceProp"), TENANT(8_8), INT(8_8, "version", -1), TEXT(8_8, "versionTag"),
    OTHER(8_10, "resourceBytes", WG_P_BIN, ""),
};

static const struct wg_property tenant_rows[] = {
    LONG(8_8, "tenantKey"), TENANT(8_8), TEXT(8_8, "name"), TEXT(8_8, "description"),
    TEXT(8_8, "entityId"), ENUM(8_8, "entityType", "UNSPECIFIED"),
};

static const struct wg_property group_rows[] = {
    TEXT(8_8, "description"), TEXT(8_8, "entityId"), ENUM(8_8, "entityType", "UNSPECIFIED"),
    TEXT(8_8, "groupId"), LONG(8_8, "groupKey"), TEXT(8_8, "name"),
};

static const struct wg_property mapping_rule_rows[] = {
    TEXT(8_8, "claimName"), TEXT(8_8, "claimValue"), TEXT(8_8, "mappingRuleId"),
    LONG(8_8, "mappingRuleKey"), TEXT(8_8, "name"),
};

static const struct wg_property identity_setup_rows[] = {
    MAPS(8_8, "roles", &wg_later_schemas[WG_VT_ROLE]),
    MAPS(8_8, "roleMembers", &wg_later_schemas[WG_VT_ROLE]),
    MAPS(8_8, "users", &wg_value_schemas[WG_VT_USER]),
    NESTED(8_8, "defaultTenant", WG_P_MAP, &wg_later_schemas[WG_VT_TENANT]),
    MAPS(8_8, "tenantMembers", &wg_later_schemas[WG_VT_TENANT]),
    MAPS(8_8, "mappingRules", &wg_later_schemas[WG_VT_MAPPING_RULE]),
    MAPS(8_8, "authorizations", &wg_later_schemas[WG_VT_AUTHORIZATION]),
    MAPS(8_10, "groupMembers", &wg_later_schemas[WG_VT_GROUP]),
    MAPS(8_10, "groups", &wg_later_schemas[WG_VT_GROUP]),
    MAPS(8_10, "tenants", &wg_later_schemas[WG_VT_TENANT]),
};

static const struct wg_property role_rows[] = {
    LONG(8_8, "roleKey"), TEXT(8_8, "roleId"), TEXT(8_8, "name"), TEXT(8_8, "description"),
    TEXT(8_8, "entityId"), ENUM(8_8, "entityType", "UNSPECIFIED"),
};

static const struct wg_property batch_operation_creation_rows[] = {
    LONG(8_8, "batchOperationKey"), ENUM(8_8, "batchOperationType", "CANCEL_PROCESS_INSTANCE"),
    TEXT(8_8, "entityFilter"), NESTED(8_8, "migrationPlan", WG_P_MAP, &batch_migration_plan),
    NESTED(8_8, "modificationPlan", WG_P_MAP, &batch_modification_plan),
    LIST(8_8, "partitionIds", WG_P_INT32),
    NESTED(8_10, "followUpCommand", WG_P_MAP, &nested_record),
    NESTED(8_10, "jobUpdatePlan", WG_P_MAP, &batch_job_update_plan), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property batch_operation_execution_rows[] = {
    LONG(8_8, "batchOperationKey"), LIST(8_8, "itemKeys", WG_P_INT64),
    INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property batch_operation_chunk_rows[] = {
    LONG(8_8, "batchOperationKey"), MAPS(8_8, "items", &batch_item), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property ad_hoc_sub_process_instruction_rows[] = {
    MAPS(8_8, "activateElements", &ad_hoc_activate_element_instruction),
    LONG(8_8, "adHocSubProcessInstanceKey"), FLAG(8_8, "cancelRemainingInstances"),
    FLAG(8_8, "completionConditionFulfilled"), TENANT(8_8),
};

static const struct wg_property batch_operation_lifecycle_management_rows[] = {
    LONG(8_8, "batchOperationKey"), MAPS(8_8, "errors", &batch_error),
    INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property batch_operation_partition_lifecycle_rows[] = {
    LONG(8_8, "batchOperationKey"), INT(8_8, "sourcePartitionId", -1),
    INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property async_request_rows[] = {
    INT(8_8, "intent", WG_JOB_COMPLETE), LONG(8_8, "operationReference"), LONG(8_8, "requestId"),
    INT(8_8, "requestStreamId", -1), LONG(8_8, "scopeKey"), ENUM(8_8, "valueType", "JOB"),
    LONG(8_10, "batchOperationReference"),
};

static const struct wg_property usage_metric_rows[] = {
    ENUM(8_8, "intervalType", "ACTIVE"), LONG(8_8, "resetTime"), LONG(8_8, "startTime"),
    LONG(8_8, "endTime"), ENUM(8_8, "eventType", "NONE"),
    NESTED(8_8, "counterValues", WG_P_DOC, &tenant_counter),
    NESTED(8_8, "setValues", WG_P_DOC, &tenant_set),
};

static const struct wg_property multi_instance_rows[] = {
    LIST(8_8, "inputCollection", WG_P_STR),
};

static const struct wg_property runtime_instruction_rows[] = {
    TEXT(8_8, "elementId"), LONG(8_8, "processInstanceKey"), TENANT(8_8),
    LONG(8_10, "processDefinitionKey"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property batch_operation_initialization_rows[] = {
    LONG(8_8, "batchOperationKey"), INT(8_8, "searchQueryPageSize", -1),
    TEXT(8_8, "searchResultCursor"), INT(8_10, "storageOrdinal", 0),
};

static const struct wg_property cluster_variable_rows[] = {
    ENUM(8_10, "kind", "JSON"), OTHER(8_10, "metadata", WG_P_MAP, ""), TEXT(8_10, "name"),
    ENUM(8_10, "scope", "GLOBAL"),
    MAPS(8_10, "secretReferences", &cluster_variable_secret_reference), TENANT(8_10),
    OTHER(8_10, "value", WG_P_BIN, "\xc0"),
};

static const struct wg_property history_deletion_rows[] = {
    TEXT(8_10, "decisionDefinitionId"), TEXT(8_10, "processId"), LONG(8_10, "resourceKey"),
    ENUM(8_10, "resourceType", "PROCESS_INSTANCE"), TENANT(8_10),
};

static const struct wg_property conditional_subscription_rows[] = {
    TEXT(8_10, "bpmnProcessId"), TEXT(8_10, "catchEventId"), TEXT(8_10, "condition"),
    TEXT(8_10, "elementId"), LONG(8_10, "elementInstanceKey"),
    ENUM(8_10, "elementType", "UNSPECIFIED"), FLAG(8_10, "interrupting"),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "processInstanceKey"),
    LONG(8_10, "rootProcessInstanceKey"), LONG(8_10, "scopeKey"), INT(8_10, "storageOrdinal", 0),
    TENANT(8_10), LIST(8_10, "variableEvents", WG_P_STR), LIST(8_10, "variableNames", WG_P_STR),
};

static const struct wg_property conditional_evaluation_rows[] = {
    LONG(8_10, "processDefinitionKey"),
    MAPS(8_10, "startedProcessInstances", &conditional_started_process_instance), TENANT(8_10),
    OTHER(8_10, "variables", WG_P_DOC, ""),
};

static const struct wg_property global_listener_batch_rows[] = {
    LIST(8_10, "createdListenerKeys", WG_P_INT64), LIST(8_10, "deletedListenerKeys", WG_P_INT64),
    LONG(8_10, "globalListenerBatchKey"),
    MAPS(8_10, "listeners", &wg_later_schemas[WG_VT_GLOBAL_LISTENER]),
    LIST(8_10, "updatedListenerKeys", WG_P_INT64),
};

static const struct wg_property expression_rows[] = {
    TEXT(8_10, "expression"), MAPS(8_10, "referencedSecrets", &expression_secret_reference),
    OTHER(8_10, "resultValue", WG_P_RAW, ""), LONG(8_10, "scopeKey"), TENANT(8_10),
    OTHER(8_10, "variables", WG_P_DOC, ""), LIST(8_10, "warnings", WG_P_STR),
};

static const struct wg_property job_metrics_batch_rows[] = {
    LONG(8_10, "batchEndTime"), LONG(8_10, "batchStartTime"),
    LIST(8_10, "encodedStrings", WG_P_STR), MAPS(8_10, "jobMetrics", &job_metrics),
    FLAG(8_10, "recordSizeLimitExceeded"),
};

static const struct wg_property global_listener_rows[] = {
    FLAG(8_10, "afterNonGlobal"), LONG(8_10, "configKey"), LIST(8_10, "eventTypes", WG_P_STR),
    LONG(8_10, "globalListenerKey"), TEXT(8_10, "id"), ENUM(8_10, "listenerType", "USER_TASK"),
    INT(8_10, "priority", -1), INT(8_10, "retries", -1), ENUM(8_10, "source", "CONFIGURATION"),
    TEXT(8_10, "type"),
};

static const struct wg_property resource_reexport_rows[] = {
    LONG(8_10, "resourceKey"), TENANT(8_10),
};

static const struct wg_property agent_instance_rows[] = {
    LONG(8_10, "agentDefinitionKey"), LONG(8_10, "agentInstanceKey"), TEXT(8_10, "bpmnProcessId"),
    LIST(8_10, "changedAttributes", WG_P_STR),
    NESTED(8_10, "definition", WG_P_MAP, &agent_instance_definition), TEXT(8_10, "elementId"),
    LONG(8_10, "elementInstanceKey"), LIST(8_10, "elementInstanceKeys", WG_P_INT64),
    MAPS(8_10, "history", &wg_later_schemas[WG_VT_AGENT_HISTORY]), LONG(8_10, "jobKey"),
    TEXT(8_10, "jobLeaseToken"), NESTED(8_10, "limits", WG_P_MAP, &agent_instance_limits),
    NESTED(8_10, "metrics", WG_P_MAP, &agent_instance_metrics), LONG(8_10, "processDefinitionKey"),
    INT(8_10, "processDefinitionVersion", -1), TEXT(8_10, "processDefinitionVersionTag"),
    LONG(8_10, "processInstanceKey"), LONG(8_10, "rootProcessInstanceKey"),
    ENUM(8_10, "status", "UNSPECIFIED"), INT(8_10, "storageOrdinal", 0), TENANT(8_10),
    MAPS(8_10, "tools", &agent_instance_tool),
};

static const struct wg_property message_start_process_instance_request_rows[] = {
    TEXT(8_10, "bpmnProcessId"), TEXT(8_10, "businessId"), TEXT(8_10, "correlationKey"),
    LONG(8_10, "messageDeadline"), LONG(8_10, "messageKey"), TEXT(8_10, "messageName"),
    LONG(8_10, "messageStartEventSubscriptionKey"), LONG(8_10, "messageTtl"),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "processInstanceKey"),
    TEXT(8_10, "startEventId"), TENANT(8_10), OTHER(8_10, "variables", WG_P_DOC, ""),
};

static const struct wg_property agent_history_rows[] = {
    LONG(8_10, "agentHistoryKey"), LONG(8_10, "agentInstanceKey"), TEXT(8_10, "bpmnProcessId"),
    LIST(8_10, "changedAttributes", WG_P_STR), MAPS(8_10, "content", &history_message_content),
    FLAG(8_10, "isDuplicate"), LONG(8_10, "elementInstanceKey"), TEXT(8_10, "historyItemId"),
    LONG(8_10, "jobKey"), TEXT(8_10, "jobLeaseToken"),
    NESTED(8_10, "limits", WG_P_MAP, &agent_instance_limits), INT(8_10, "loopIteration", -1),
    NESTED(8_10, "metrics", WG_P_MAP, &history_metrics), TEXT(8_10, "model"),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "processInstanceKey"), LONG(8_10, "producedAt"),
    TEXT(8_10, "provider"), ENUM(8_10, "role", "USER"), LONG(8_10, "rootProcessInstanceKey"),
    INT(8_10, "storageOrdinal", 0), MAPS(8_10, "systemPrompt", &history_message_content),
    TENANT(8_10), MAPS(8_10, "toolCalls", &history_embedded_tool_call),
    MAPS(8_10, "tools", &agent_instance_tool),
};

static const struct wg_property message_start_correlation_key_lock_release_rows[] = {
    MAPS(8_10, "holders", &message_start_lock_release_holder), LONG(8_10, "requestKey"),
};

static const struct wg_property process_instance_business_id_rows[] = {
    TEXT(8_10, "bpmnProcessId"), TEXT(8_10, "businessId"), LONG(8_10, "elementInstanceKey"),
    LONG(8_10, "processDefinitionKey"), LONG(8_10, "processInstanceKey"),
    LONG(8_10, "rootProcessInstanceKey"), INT(8_10, "storageOrdinal", 0), TENANT(8_10),
};

static const struct wg_property secret_reference_rows[] = {
    LIST(8_10, "jobKeys", WG_P_INT64), ENUM(8_10, "resolutionState", "SUCCESS"),
    TEXT(8_10, "secretReference"), TEXT(8_10, "storeId"),
};

static const struct wg_property buffered_command_rows[] = {
    LONG(8_10, "commandKey"), OTHER(8_10, "commandValue", WG_P_MAP, ""),
    INT(8_10, "intent", WG_JOB_COMPLETE), LONG(8_10, "processDefinitionKey"),
    LONG(8_10, "processInstanceKey"), INT(8_10, "storageOrdinal", 0), TENANT(8_10),
    ENUM(8_10, "valueType", "JOB"),
};

static const struct wg_property agent_definition_rows[] = {
    LONG(8_10, "agentDefinitionKey"), ENUM(8_10, "agentType", "UNSPECIFIED"),
    TEXT(8_10, "bpmnProcessId"), TEXT(8_10, "elementId"), TEXT(8_10, "name"),
    LONG(8_10, "processDefinitionKey"), INT(8_10, "processDefinitionVersion", -1),
    TEXT(8_10, "processDefinitionVersionTag"), TENANT(8_10),
};

static const struct wg_property agent_history_batch_rows[] = {
    LONG(8_10, "agentInstanceKey"), LIST(8_10, "historyItemIds", WG_P_STR),
};

static const struct wg_property scale_rows[] = {
    INT(8_8, "desiredPartitionCount", -1), INT(8_8, "messageCorrelationPartitions", -1),
    LIST(8_8, "redistributedPartitions", WG_P_INT32), LIST(8_8, "relocatedPartitions", WG_P_INT32),
    LONG(8_8, "scalingPosition"),
};

static const struct wg_property checkpoint_rows[] = {
    ENUM(8_10, "checkpointType", "MANUAL_BACKUP"), LONG(8_10, "firstLogPosition"),
};

const struct wg_schema wg_later_schemas[256] = {
    [WG_VT_JOB] = TABLE(job),
    [WG_VT_DEPLOYMENT] = TABLE(deployment),
    [WG_VT_PROCESS_INSTANCE] = TABLE(process_instance),
    [WG_VT_INCIDENT] = TABLE(incident),
    [WG_VT_MESSAGE] = TABLE(message),
    [WG_VT_MESSAGE_SUBSCRIPTION] = TABLE(message_subscription),
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = TABLE(process_message_subscription),
    [WG_VT_JOB_BATCH] = TABLE(job_batch),
    [WG_VT_TIMER] = TABLE(timer),
    [WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION] = TABLE(message_start_event_subscription),
    [WG_VT_VARIABLE] = TABLE(variable),
    [WG_VT_PROCESS_INSTANCE_CREATION] = TABLE(process_instance_creation),
    [WG_VT_PROCESS_INSTANCE_RESULT] = TABLE(process_instance_result),
    [WG_VT_PROCESS_EVENT] = TABLE(process_event),
    [WG_VT_DECISION_REQUIREMENTS] = TABLE(decision_requirements),
    [WG_VT_DECISION_EVALUATION] = TABLE(decision_evaluation),
    [WG_VT_PROCESS_INSTANCE_MODIFICATION] = TABLE(process_instance_modification),
    [WG_VT_SIGNAL_SUBSCRIPTION] = TABLE(signal_subscription),
    [WG_VT_RESOURCE_DELETION] = TABLE(resource_deletion),
    [WG_VT_PROCESS_INSTANCE_BATCH] = TABLE(process_instance_batch),
    [WG_VT_USER_TASK] = TABLE(user_task),
    [WG_VT_PROCESS_INSTANCE_MIGRATION] = TABLE(process_instance_migration),
    [WG_VT_MESSAGE_CORRELATION] = TABLE(message_correlation),
    [WG_VT_AUTHORIZATION] = TABLE(authorization),
    [WG_VT_RESOURCE] = TABLE(resource),
    [WG_VT_TENANT] = TABLE(tenant),
    [WG_VT_GROUP] = TABLE(group),
    [WG_VT_MAPPING_RULE] = TABLE(mapping_rule),
    [WG_VT_IDENTITY_SETUP] = TABLE(identity_setup),
    [WG_VT_ROLE] = TABLE(role),
    [WG_VT_BATCH_OPERATION_CREATION] = TABLE(batch_operation_creation),
    [WG_VT_BATCH_OPERATION_EXECUTION] = TABLE(batch_operation_execution),
    [WG_VT_BATCH_OPERATION_CHUNK] = TABLE(batch_operation_chunk),
    [WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION] = TABLE(ad_hoc_sub_process_instruction),
    [WG_VT_BATCH_OPERATION_LIFECYCLE_MANAGEMENT] =
        TABLE(batch_operation_lifecycle_management),
    [WG_VT_BATCH_OPERATION_PARTITION_LIFECYCLE] = TABLE(batch_operation_partition_lifecycle),
    [WG_VT_ASYNC_REQUEST] = TABLE(async_request),
    [WG_VT_USAGE_METRIC] = TABLE(usage_metric),
    [WG_VT_MULTI_INSTANCE] = TABLE(multi_instance),
    [WG_VT_RUNTIME_INSTRUCTION] = TABLE(runtime_instruction),
    [WG_VT_BATCH_OPERATION_INITIALIZATION] = TABLE(batch_operation_initialization),
    [WG_VT_CLUSTER_VARIABLE] = TABLE(cluster_variable),
    [WG_VT_HISTORY_DELETION] = TABLE(history_deletion),
    [WG_VT_CONDITIONAL_SUBSCRIPTION] = TABLE(conditional_subscription),
    [WG_VT_CONDITIONAL_EVALUATION] = TABLE(conditional_evaluation),
    [WG_VT_GLOBAL_LISTENER_BATCH] = TABLE(global_listener_batch),
    [WG_VT_EXPRESSION] = TABLE(expression),
    [WG_VT_JOB_METRICS_BATCH] = TABLE(job_metrics_batch),
    [WG_VT_GLOBAL_LISTENER] = TABLE(global_listener),
    [WG_VT_RESOURCE_REEXPORT] = TABLE(resource_reexport),
    [WG_VT_AGENT_INSTANCE] = TABLE(agent_instance),
    [WG_VT_MESSAGE_START_PROCESS_INSTANCE_REQUEST] =
        TABLE(message_start_process_instance_request),
    [WG_VT_AGENT_HISTORY] = TABLE(agent_history),
    [WG_VT_MESSAGE_START_CORRELATION_KEY_LOCK_RELEASE] =
        TABLE(message_start_correlation_key_lock_release),
    [WG_VT_PROCESS_INSTANCE_BUSINESS_ID] = TABLE(process_instance_business_id),
    [WG_VT_SECRET_REFERENCE] = TABLE(secret_reference),
    [WG_VT_BUFFERED_COMMAND] = TABLE(buffered_command),
    [WG_VT_AGENT_DEFINITION] = TABLE(agent_definition),
    [WG_VT_AGENT_HISTORY_BATCH] = TABLE(agent_history_batch),
    [WG_VT_SCALE] = TABLE(scale),
    [WG_VT_CHECKPOINT] = TABLE(checkpoint),
};
/* clang-format on */
