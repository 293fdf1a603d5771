/* The domain of each field, following Camunda's public documentation, the descriptions of its
 * gRPC and REST APIs, and the XML schemas of BPMN and DMN. A field without a known limit is not
 * listed, and can hold any value of its type. */
#include "sim/world/spec/domain.h"

#include "sim/base/fatal.h"
#include "sim/base/sort.h"

#include <stdlib.h>
#include <string.h>

#define RANGE(from, to) .syntax = SIM_SYNTAX_NUMBER, .min = (from), .max = (to)
#define KEY .syntax = SIM_SYNTAX_KEY, .min = INT64_C(1) << 51, .max = INT64_MAX
#define SHARED_KEY KEY, .is_cluster_wide = true
#define NAME(kind) .syntax = SIM_SYNTAX_##kind, .ordinary = "generated-#"
#define FILE_WITH(id, text) .syntax = SIM_SYNTAX_FILE, .source = (id), .ordinary = (text)
#define TENANT NAME(TENANT_ID), .max = 31
#define FIXED .mutability = SIM_IMMUTABLE
#define MIGRATES .mutability = SIM_CHANGED_BY_MIGRATION

#define ALL "*"
#define ELEMENTS "PROCESS_INSTANCE JOB INCIDENT USER_TASK "
#define INSTANCES ELEMENTS "VARIABLE PROCESS_INSTANCE_CREATION PROCESS_INSTANCE_RESULT "
#define SUBSCRIPTIONS "MESSAGE_SUBSCRIPTION PROCESS_MESSAGE_SUBSCRIPTION "
#define STARTS "PROCESS MESSAGE_START_EVENT_SUBSCRIPTION SIGNAL_SUBSCRIPTION "
#define DECISIONS "DECISION DECISION_REQUIREMENTS DECISION_EVALUATION "
#define FILES "PROCESS DECISION_REQUIREMENTS FORM RESOURCE "
#define RESERVED_HEADER "io.camunda.zeebe:"

#define BPMN                                                                                       \
    "<definitions xmlns=\"http://www.omg.org/spec/BPMN/20100524/MODEL\" targetNamespace=\"t\">"    \
    "<process id=\"#\" isExecutable=\"true\"><startEvent id=\"start-#\"/></process></definitions>"
#define DMN                                                                                        \
    "<definitions xmlns=\"https://www.omg.org/spec/DMN/20191111/MODEL/\" id=\"#\" name=\"n\" "     \
    "namespace=\"t\"><decision id=\"decision-#\" name=\"n\"><literalExpression><text>1</text>"     \
    "</literalExpression></decision></definitions>"

enum { MAX_PARTITION = 4095, MAX_NAMES = 512, NAME_BYTES = 128 };

/* A name applies at any depth of the value. `TYPE.name` takes precedence, and applies only to a
 * direct member. `@name` is a field of the record itself. */
static const struct row {
    const char *names;
    struct sim_domain domain;
    const char *required_in; /* value types, or NULL */
} rows[] = {
    /* Keys. `*Key` stands for all other names that end in `Key` or `Keys`. */
    {"@key", {KEY, FIXED}, INSTANCES "TIMER MESSAGE DECISION_EVALUATION"},
    {"DEPLOYMENT.@key PROCESS.@key DECISION.@key DECISION_REQUIREMENTS.@key FORM.@key "
     "RESOURCE.@key USER.@key GROUP.@key ROLE.@key TENANT.@key MAPPING_RULE.@key "
     "AUTHORIZATION.@key CLUSTER_VARIABLE.@key", {SHARED_KEY, FIXED}, ALL},
    {"PROCESS.processDefinitionKey DECISION.decisionKey FORM.formKey RESOURCE.resourceKey "
     "DECISION_REQUIREMENTS.decisionRequirementsKey USER.userKey GROUP.groupKey ROLE.roleKey "
     "TENANT.tenantKey MAPPING_RULE.mappingRuleKey AUTHORIZATION.authorizationKey "
     "DEPLOYMENT.deploymentKey", {SHARED_KEY, FIXED, .source = "key"}, ALL},
    {"USER_TASK.userTaskKey", {KEY, FIXED, .source = "key"}, ALL},
    {"PROCESS_INSTANCE.elementInstanceKey", {KEY, FIXED, .source = "key"}, NULL},
    {"processInstanceKey", {KEY, FIXED},
     INSTANCES SUBSCRIPTIONS "PROCESS_INSTANCE_MODIFICATION PROCESS_INSTANCE_MIGRATION "
     "PROCESS_INSTANCE_BATCH ESCALATION COMPENSATION_SUBSCRIPTION"},
    {"elementInstanceKey", {KEY, FIXED}, ELEMENTS SUBSCRIPTIONS},
    {"scopeKey", {KEY, FIXED, .source = "processInstanceKey"},
     "VARIABLE VARIABLE_DOCUMENT PROCESS_EVENT"},
    {"variableScopeKey", {KEY, FIXED, .source = "elementInstanceKey"}, ALL},
    {"flowScopeKey", {KEY, FIXED, .source = "processInstanceKey"}, NULL},
    {"parentProcessInstanceKey parentElementInstanceKey rootProcessInstanceKey INCIDENT.jobKey",
     {KEY, FIXED}, NULL},
    {"processDefinitionKey", {SHARED_KEY, MIGRATES}, INSTANCES STARTS "TIMER PROCESS_EVENT"},
    {"decisionKey decisionRequirementsKey targetProcessDefinitionKey resourceKey",
     {SHARED_KEY, FIXED}, DECISIONS "PROCESS_INSTANCE_MIGRATION RESOURCE_DELETION"},
    {"deploymentKey formKey processDefinitionPath", {SHARED_KEY}, NULL},
    {"useSourceParentKeyAsAncestorScopeKey", {.syntax = SIM_SYNTAX_ANY}, NULL}, /* a Boolean */
    /* A start event names the instance only once it has started one. */
    {"TIMER.processInstanceKey TIMER.rootProcessInstanceKey "
     "MESSAGE_START_EVENT_SUBSCRIPTION.processInstanceKey", {KEY}, NULL},
    {"*Key elementInstancePath", {KEY}, NULL},

    /* Numbers. A client's timeout has 64 bits, so a deadline can be far beyond the clock. */
    {"@timestamp", {RANGE(0, SIM_LAST_TIMESTAMP_MS)}, ALL},
    {"creationTimestamp CLOCK.time resetTime startTime endTime batchStartTime batchEndTime "
     "lastUpdatedAt", {RANGE(0, SIM_LAST_TIMESTAMP_MS)}, NULL},
    {"deadline recurringTime messageDeadline TIMER.dueDate", {RANGE(0, INT64_MAX)}, "TIMER"},
    {"@position @sourceRecordPosition errorEventPosition checkpointPosition firstLogPosition "
     "scalingPosition", {RANGE(1, INT64_MAX)}, NULL},
    {"version processDefinitionVersion decisionVersion decisionRequirementsVersion",
     {RANGE(1, INT32_MAX), MIGRATES}, INSTANCES DECISIONS FILES},
    {"retries", {RANGE(INT32_MIN, INT32_MAX)}, NULL},
    {"maxJobsToActivate ruleIndex", {RANGE(1, INT32_MAX)}, ALL},
    {"repetitions callingElementPath storageOrdinal", {RANGE(0, INT32_MAX)}, NULL},
    {"USER_TASK.priority", {RANGE(0, 100)}, ALL},
    {"@partitionId partitionId partitionIds subscriptionPartitionId sourcePartitionId "
     "desiredPartitionCount redistributedPartitions relocatedPartitions",
     {RANGE(1, MAX_PARTITION)}, NULL},

    /* Texts from deployed files. */
    {"bpmnProcessId", {NAME(XML_ID), MIGRATES}, INSTANCES SUBSCRIPTIONS STARTS},
    {"elementId", {.syntax = SIM_SYNTAX_XML_ID, .ordinary = "element-#", MIGRATES},
     ELEMENTS "PROCESS_MESSAGE_SUBSCRIPTION"},
    /* An error that nothing catches replaces it with NO_CATCH_EVENT_FOUND. */
    {"JOB.elementId", {.syntax = SIM_SYNTAX_XML_ID, .ordinary = "element-#"}, ALL},
    {"targetElementId sourceElementId startEventId catchEventId throwElementId afterElementId",
     {.syntax = SIM_SYNTAX_XML_ID, .ordinary = "element-#", MIGRATES}, ALL},
    {"catchElementId throwEventId compensableActivityId compensationHandlerId failedDecisionId "
     "processId processDefinitionId decisionDefinitionId inputId outputId ruleId",
     {NAME(XML_ID)}, NULL},
    {"decisionId decisionRequirementsId", {NAME(XML_ID), FIXED}, DECISIONS},
    {"decisionName decisionRequirementsName namespace inputName outputName versionTag "
     "processDefinitionVersionTag condition customHeaders", {NAME(XML_TEXT)}, NULL},
    {"FORM.versionTag RESOURCE.versionTag", {NAME(TEXT), FIXED}, NULL},
    {"resourceName formId RESOURCE.resourceId", {NAME(NOT_BLANK), FIXED}, FILES},
    {"resource", {FILE_WITH("bpmnProcessId", BPMN)}, NULL},
    {"DECISION_REQUIREMENTS.resource", {FILE_WITH("decisionRequirementsId", DMN)}, NULL},
    {"FORM.resource", {FILE_WITH("formId", "{\"id\":\"#\",\"components\":[]}")}, NULL},
    {"checksum", {FILE_WITH(NULL, "\xff\xfe\x01-an-MD5-hash-")}, NULL},

    /* Texts from clients and from expressions. */
    {"tenantId tenantIds", {TENANT, FIXED},
     INSTANCES SUBSCRIPTIONS STARTS DECISIONS FILES "DEPLOYMENT TIMER SIGNAL TENANT PROCESS_EVENT"},
    {"JOB.type JOB_BATCH.type", {NAME(NOT_BLANK), FIXED}, ALL},
    {"VARIABLE.name", {NAME(TEXT), FIXED}, NULL},
    /* The event of an expired message has only defaults. */
    {"MESSAGE.name", {NAME(TEXT)}, NULL},
    {"MESSAGE.tenantId", {TENANT}, ALL},
    {"correlationKey", {.syntax = SIM_SYNTAX_TEXT}, NULL},
    {"businessId", {.syntax = SIM_SYNTAX_TEXT, .max = 256}, NULL},
    {"worker errorMessage", {.syntax = SIM_SYNTAX_TEXT, .is_payload = true}, NULL},
    /* Camunda's issue 11460, and its pull requests 12066 and 13414. */
    {"JOB.errorMessage INCIDENT.errorMessage",
     {.syntax = SIM_SYNTAX_TEXT, .is_payload = true, .max_in_events = 10000}, NULL},
    {"tags", {NAME(TAG), .max = 100}, NULL},
    {"username roleId mappingRuleId", {NAME(IDENTITY_ID), .max = 256, FIXED}, ALL},
    {"groupId", {NAME(NOT_BLANK), .max = 256, FIXED}, ALL}, /* an identity provider may set it */
    {"dueDate followUpDate " RESERVED_HEADER "dueDate " RESERVED_HEADER "followUpDate",
     {.syntax = SIM_SYNTAX_DATE_TIME}, NULL},
    {"value variables", {.syntax = SIM_SYNTAX_JSON, .is_payload = true}, NULL},
    {"decisionOutput inputValue outputValue resultValue object arguments customProperties "
     "CLUSTER_VARIABLE.metadata", {.syntax = SIM_SYNTAX_JSON}, NULL},

    /* What the broker computes, or takes from a fixed list. */
    {"bpmnElementType bpmnEventType jobKind errorType",
     {.syntax = SIM_SYNTAX_DERIVED, FIXED}, NULL},
    {"@valueType @recordType @intent @rejectionType @brokerVersion @recordVersion @authorizations "
     "intent valueType commandValue recordValue elementType jobListenerEventType updateSemantics "
     "permissionTypes changedAttributes correctedAttributes decisionType variableEvents "
     "eventTypes decisionEvaluationInstanceKey entityFilter jobTypeIndex tenantIdIndex "
     "workerNameIndex " RESERVED_HEADER "candidateGroups " RESERVED_HEADER "candidateUsers "
     RESERVED_HEADER "changedAttributes " RESERVED_HEADER "priority " RESERVED_HEADER "userTaskKey",
     {.syntax = SIM_SYNTAX_DERIVED}, NULL},
};

/* --- lookup ----------------------------------------------------------------------------------- */

struct entry {
    text_view name;
    const struct row *row;
};

static int compare_entries(const void *left, const void *right) {
    text_view a = ((const struct entry *)left)->name, b = ((const struct entry *)right)->name;
    return a.len != b.len ? (a.len < b.len ? -1 : 1) : memcmp(a.ptr, b.ptr, a.len);
}

static bool comes_before(const void *left, const void *right) {
    return compare_entries(left, right) < 0;
}

static size_t make_index(struct entry index[static MAX_NAMES]) {
    size_t count = 0;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        for (text_view rest = text_of(rows[i].names); rest.len > 0;) {
            if (count == MAX_NAMES) {
                sim_fatal("the table of domains has too many names");
            }
            index[count++] = (struct entry){text_cut(&rest, ' '), &rows[i]};
        }
    }
    sim_sort(index, count, sizeof *index, comes_before);
    return count;
}

static const struct row *row_named(text_view name) {
    static struct entry index[MAX_NAMES];
    static size_t count;
    count = count > 0 ? count : make_index(index);
    const struct entry *found =
        bsearch(&(struct entry){name, NULL}, index, count, sizeof *index, compare_entries);
    return found != NULL ? found->row : NULL;
}

static bool ends_with(text_view name, const char *end) {
    size_t len = strlen(end);
    return name.len > len && memcmp(name.ptr + name.len - len, end, len) == 0;
}

static bool is_required(const struct row *row, const char *value_type) {
    text_view rest = text_of(row->required_in != NULL && *value_type ? row->required_in : "");
    while (rest.len > 0) {
        text_view type = text_cut(&rest, ' ');
        if (text_is(type, ALL) || text_is(type, value_type)) {
            return true;
        }
    }
    return false;
}

struct sim_domain sim_domain_of_member(const char *value_type, text_view name) {
    const struct row *row = NULL;
    if (*value_type != '\0' && name.len > 0) {
        char qualified[NAME_BYTES];
        snprintf(qualified, sizeof qualified, "%s.%.*s", value_type, (int)name.len, name.ptr);
        row = row_named(text_of(qualified));
    }
    row = row != NULL ? row : row_named(name);
    if (row == NULL && (ends_with(name, "Key") || ends_with(name, "Keys"))) {
        row = row_named(text_of("*Key"));
    }
    struct sim_domain domain = row != NULL ? row->domain : (struct sim_domain){0};
    domain.is_required = row != NULL && is_required(row, value_type);
    return domain;
}

bool sim_is_reserved_header(const char *name) {
    return strncmp(name, RESERVED_HEADER, strlen(RESERVED_HEADER)) == 0;
}

struct sim_domain sim_domain_of(const char *value_type, const char *path) {
    text_view rest = text_of(path), name = text_cut(&rest, '.');
    if (!text_is(name, "value")) {
        char marked[NAME_BYTES];
        snprintf(marked, sizeof marked, "@%.*s", (int)name.len, name.ptr);
        return sim_domain_of_member(value_type, text_of(marked));
    }
    struct sim_domain domain = {0};
    for (; rest.len > 0 && domain.syntax == SIM_SYNTAX_ANY; value_type = "") {
        name = text_cut(&rest, '.');
        domain = sim_domain_of_member(value_type, name);
    }
    bool is_reserved =
        text_is(name, "customHeaders") && rest.len > 0 && sim_is_reserved_header(rest.ptr);
    return is_reserved && row_named(rest) != NULL ? row_named(rest)->domain : domain;
}
