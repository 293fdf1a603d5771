/* Exporters know the host by exporter.h alone, so the names stand here once more. */
#include "exporters/common/names.h"

#include <stddef.h>
#include <string.h>

struct name {
    const char *text;
    int number;
};

static int find(const struct name *names, size_t count, const char *text) {
    for (size_t i = 0; i < count; i++) {
        if (strcmp(names[i].text, text) == 0) {
            return names[i].number;
        }
    }
    return -1;
}

int exporter_record_type(const char *name) {
    static const struct name names[] = {{"EVENT", 0}, {"COMMAND", 1}, {"COMMAND_REJECTION", 2}};
    return find(names, sizeof names / sizeof names[0], name);
}

static const struct name value_types[] = {
    {"JOB", 0},
    {"DEPLOYMENT", 4},
    {"PROCESS_INSTANCE", 5},
    {"INCIDENT", 6},
    {"MESSAGE", 10},
    {"MESSAGE_SUBSCRIPTION", 11},
    {"PROCESS_MESSAGE_SUBSCRIPTION", 12},
    {"JOB_BATCH", 14},
    {"TIMER", 15},
    {"MESSAGE_START_EVENT_SUBSCRIPTION", 16},
    {"VARIABLE", 17},
    {"VARIABLE_DOCUMENT", 18},
    {"PROCESS_INSTANCE_CREATION", 19},
    {"ERROR", 20},
    {"PROCESS_INSTANCE_RESULT", 21},
    {"PROCESS", 22},
    {"DEPLOYMENT_DISTRIBUTION", 23},
    {"PROCESS_EVENT", 24},
    {"DECISION", 25},
    {"DECISION_REQUIREMENTS", 26},
    {"DECISION_EVALUATION", 27},
    {"PROCESS_INSTANCE_MODIFICATION", 28},
    {"ESCALATION", 29},
    {"SIGNAL_SUBSCRIPTION", 30},
    {"SIGNAL", 31},
    {"RESOURCE_DELETION", 32},
    {"COMMAND_DISTRIBUTION", 33},
    {"PROCESS_INSTANCE_BATCH", 34},
    {"MESSAGE_BATCH", 35},
    {"FORM", 36},
    {"USER_TASK", 37},
    {"PROCESS_INSTANCE_MIGRATION", 38},
    {"COMPENSATION_SUBSCRIPTION", 39},
    {"MESSAGE_CORRELATION", 40},
    {"USER", 41},
    {"CLOCK", 42},
    {"AUTHORIZATION", 43},
    {"RESOURCE", 44},
    {"TENANT", 45},
    {"GROUP", 46},
    {"MAPPING_RULE", 47},
    {"IDENTITY_SETUP", 48},
    {"ROLE", 49},
    {"BATCH_OPERATION_CREATION", 50},
    {"BATCH_OPERATION_EXECUTION", 51},
    {"BATCH_OPERATION_CHUNK", 52},
    {"AD_HOC_SUB_PROCESS_INSTRUCTION", 53},
    {"BATCH_OPERATION_LIFECYCLE_MANAGEMENT", 54},
    {"BATCH_OPERATION_PARTITION_LIFECYCLE", 55},
    {"ASYNC_REQUEST", 56},
    {"USAGE_METRIC", 57},
    {"MULTI_INSTANCE", 58},
    {"RUNTIME_INSTRUCTION", 59},
    {"BATCH_OPERATION_INITIALIZATION", 60},
    {"SCALE", 253},
    {"CLUSTER_VARIABLE", 61},
    {"HISTORY_DELETION", 62},
    {"CONDITIONAL_SUBSCRIPTION", 63},
    {"CONDITIONAL_EVALUATION", 64},
    {"GLOBAL_LISTENER_BATCH", 65},
    {"EXPRESSION", 66},
    {"JOB_METRICS_BATCH", 67},
    {"GLOBAL_LISTENER", 68},
    {"RESOURCE_REEXPORT", 69},
    {"AGENT_INSTANCE", 70},
    {"MESSAGE_START_PROCESS_INSTANCE_REQUEST", 71},
    {"AGENT_HISTORY", 72},
    {"MESSAGE_START_CORRELATION_KEY_LOCK_RELEASE", 73},
    {"PROCESS_INSTANCE_BUSINESS_ID", 74},
    {"SECRET_REFERENCE", 75},
    {"BUFFERED_COMMAND", 76},
    {"AGENT_DEFINITION", 77},
    {"AGENT_HISTORY_BATCH", 78},
    {"CHECKPOINT", 254},
};

int exporter_value_type(const char *name) {
    return find(value_types, sizeof value_types / sizeof value_types[0], name);
}
