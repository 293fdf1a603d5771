/* The value types of Zeebe 8.6 and their exported properties. The result of a process instance is
 * only ever a reply, so it has no index. */
#include "exporters/elasticsearch/value_types.h"

/* clang-format off */
const struct es_value_type es_value_types[ES_VALUE_TYPES] = {
    {0, true, 3, "JOB", "job",
     "deadline:long timeout:long worker retries:integer retryBackoff:long recurringTime:long "
     "type customHeaders:stored variables:stored errorMessage:text errorCode bpmnProcessId "
     "processDefinitionVersion:integer processDefinitionKey:long processInstanceKey:long jobKind "
     "jobListenerEventType elementId elementInstanceKey:long tenantId changedAttributes"},
    {4, true, 1, "DEPLOYMENT", "deployment",
     "resources:{ resourceName resource:stored } processesMetadata:{ bpmnProcessId "
     "version:integer processDefinitionKey:long resourceName checksum duplicate:boolean tenantId "
     "deploymentKey:long versionTag } decisionRequirementsMetadata:{ decisionRequirementsId "
     "decisionRequirementsName decisionRequirementsVersion:integer decisionRequirementsKey:long "
     "namespace resourceName checksum duplicate:boolean tenantId } decisionsMetadata:{ "
     "decisionId decisionName version:integer decisionKey:long decisionRequirementsId "
     "decisionRequirementsKey:long duplicate:boolean tenantId deploymentKey:long versionTag } "
     "formMetadata:{ formId version:integer formKey:long resourceName checksum duplicate:boolean "
     "tenantId deploymentKey:long versionTag } resourceMetadata:stored "
     "tenantId deploymentKey:long"},
    {5, true, 3, "PROCESS_INSTANCE", "processInstance",
     "bpmnElementType elementId bpmnProcessId version:integer processDefinitionKey:long "
     "processInstanceKey:long flowScopeKey:long bpmnEventType parentProcessInstanceKey:long "
     "parentElementInstanceKey:long tenantId"},
    {6, true, 1, "INCIDENT", "incident",
     "errorType errorMessage:text bpmnProcessId processDefinitionKey:long "
     "processInstanceKey:long elementId elementInstanceKey:long jobKey:long "
     "variableScopeKey:long tenantId elementInstancePath:long processDefinitionPath:long "
     "callingElementPath:long"},
    {10, true, 1, "MESSAGE", "message",
     "name correlationKey timeToLive:long variables:stored messageId deadline:long tenantId"},
    {11, true, 1, "MESSAGE_SUBSCRIPTION", "messageSubscription",
     "processInstanceKey:long elementInstanceKey:long messageKey:long messageName correlationKey "
     "interrupting:boolean bpmnProcessId variables:stored tenantId"},
    {12, true, 1, "PROCESS_MESSAGE_SUBSCRIPTION", "processMessageSubscription",
     "processInstanceKey:long elementInstanceKey:long messageKey:long messageName "
     "variables:stored interrupting:boolean bpmnProcessId correlationKey elementId tenantId"},
    {14, false, 1, "JOB_BATCH", "jobBatch",
     "type worker timeout:long maxJobsToActivate:integer jobKeys:long jobs:stored "
     "truncated:boolean tenantIds"},
    {15, true, 1, "TIMER", "timer",
     "elementInstanceKey:long processInstanceKey:long dueDate:long targetElementId "
     "repetitions:integer processDefinitionKey:long tenantId"},
    {16, true, 1, "MESSAGE_START_EVENT_SUBSCRIPTION", "messageStartEventSubscription",
     "processDefinitionKey:long messageName startEventId bpmnProcessId processInstanceKey:long "
     "messageKey:long correlationKey variables:stored tenantId"},
    {17, true, 1, "VARIABLE", "variable",
     "name value:text scopeKey:long processInstanceKey:long processDefinitionKey:long "
     "bpmnProcessId tenantId"},
    {18, true, 1, "VARIABLE_DOCUMENT", "variableDocument",
     "scopeKey:long updateSemantics variables:stored tenantId"},
    {19, true, 1, "PROCESS_INSTANCE_CREATION", "processInstanceCreation",
     "bpmnProcessId processDefinitionKey:long processInstanceKey:long version:integer "
     "variables:stored startInstructions:{ elementId } tenantId"},
    {20, true, 1, "ERROR", "error",
     "exceptionMessage:text stacktrace:text errorEventPosition:long processInstanceKey:long"},
    {22, true, 1, "PROCESS", "process",
     "bpmnProcessId version:integer processDefinitionKey:long resourceName checksum "
     "resource:stored tenantId deploymentKey:long versionTag duplicate:boolean"},
    {23, true, 1, "DEPLOYMENT_DISTRIBUTION", "deploymentDistribution",
     "partitionId:integer"},
    {24, false, 1, "PROCESS_EVENT", "processEvent",
     "scopeKey:long targetElementId variables:stored processDefinitionKey:long "
     "processInstanceKey:long tenantId"},
    {25, true, 1, "DECISION", "decision",
     "decisionId decisionName version:integer decisionKey:long decisionRequirementsId "
     "decisionRequirementsKey:long duplicate:boolean tenantId deploymentKey:long versionTag"},
    {26, true, 1, "DECISION_REQUIREMENTS", "decisionRequirements",
     "decisionRequirementsId decisionRequirementsName decisionRequirementsVersion:integer "
     "decisionRequirementsKey:long namespace resourceName checksum resource:stored tenantId "
     "duplicate:boolean"},
    {27, true, 1, "DECISION_EVALUATION", "decisionEvaluation",
     "decisionKey:long decisionId decisionName decisionVersion:integer decisionRequirementsId "
     "decisionRequirementsKey:long decisionOutput:text variables:stored bpmnProcessId "
     "processDefinitionKey:long processInstanceKey:long elementId elementInstanceKey:long "
     "evaluatedDecisions:{ decisionId decisionName decisionKey:long decisionVersion:integer "
     "decisionType decisionOutput:text evaluatedInputs:{ inputId inputName inputValue:text } "
     "matchedRules:{ ruleId ruleIndex:integer evaluatedOutputs:{ outputId outputName "
     "outputValue:text } } tenantId } evaluationFailureMessage:text failedDecisionId tenantId"},
    {28, true, 1, "PROCESS_INSTANCE_MODIFICATION", "processInstanceModification",
     "processInstanceKey:long terminateInstructions:{ elementInstanceKey:long } "
     "activateInstructions:{ elementId ancestorScopeKey:long variableInstructions:{ "
     "variables:stored elementId } ancestorScopeKeys:long } tenantId ancestorScopeKeys:long"},
    {29, true, 1, "ESCALATION", "escalation",
     "processInstanceKey:long escalationCode throwElementId catchElementId tenantId"},
    {30, true, 1, "SIGNAL_SUBSCRIPTION", "signalSubscription",
     "processDefinitionKey:long signalName catchEventId bpmnProcessId catchEventInstanceKey:long "
     "tenantId"},
    {31, true, 1, "SIGNAL", "signal",
     "signalName variables:stored tenantId"},
    {32, true, 1, "RESOURCE_DELETION", "resourceDeletion",
     "resourceKey:long tenantId"},
    {33, true, 1, "COMMAND_DISTRIBUTION", "commandDistribution",
     "partitionId:integer queueId valueType intent commandValue:stored"},
    {34, false, 1, "PROCESS_INSTANCE_BATCH", "processInstanceBatch",
     "processInstanceKey:long batchElementInstanceKey:long index:long tenantId"},
    {35, false, 1, "MESSAGE_BATCH", "messageBatch",
     "messageKeys:long"},
    {36, true, 1, "FORM", "form",
     "formId version:integer formKey:long resourceName checksum resource:stored tenantId "
     "deploymentKey:long versionTag duplicate:boolean"},
    {37, true, 3, "USER_TASK", "userTask",
     "userTaskKey:long assignee candidateGroupsList candidateUsersList dueDate followUpDate "
     "formKey:long externalFormReference variables:stored customHeaders:stored bpmnProcessId "
     "processDefinitionVersion:integer processDefinitionKey:long processInstanceKey:long "
     "elementId elementInstanceKey:long tenantId changedAttributes action creationTimestamp:long "
     "priority:integer"},
    {38, true, 1, "PROCESS_INSTANCE_MIGRATION", "processInstanceMigration",
     "processInstanceKey:long targetProcessDefinitionKey:long mappingInstructions:{ "
     "sourceElementId targetElementId }"},
    {39, true, 1, "COMPENSATION_SUBSCRIPTION", "compensationSubscription",
     "tenantId processInstanceKey:long processDefinitionKey:long compensableActivityId "
     "throwEventId throwEventInstanceKey:long compensationHandlerId "
     "compensationHandlerInstanceKey:long compensableActivityScopeKey:long "
     "compensableActivityInstanceKey:long variables:stored"},
    {40, true, 1, "MESSAGE_CORRELATION", "messageCorrelation",
     "name correlationKey variables:stored tenantId messageKey:long requestId:long "
     "requestStreamId:integer processInstanceKey:long"},
    {41, true, 1, "USER", "user",
     "userKey:long username name email password userType"},
    {42, true, 1, "CLOCK", "clock",
     "time:long"},
    {43, true, 1, "AUTHORIZATION", "authorization",
     "action ownerKey:long ownerType resourceType permissions:{ permissionType resourceIds }"},
    {254, false, 1, "CHECKPOINT", "checkpoint",
     "checkpointId:long checkpointPosition:long"},
};
/* clang-format on */
