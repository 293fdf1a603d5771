/* Tasks, sub-processes and calls of a BPMN file, and the multi-instance bodies around them. */
#include "sim/scenario/bpmn/bpmn_reader.h"
#include "sim/world/spec/process.h"

void bpmn_read_job(struct bpmn_reader *r, uint32_t element, const char *otherwise) {
    const xmlNode *definition = sim_bpmn_extension(r->nodes[element], "taskDefinition");
    r->elements[element].kind = WG_MODEL_TASK;
    if (!bpmn_property(r, element, WG_PROP_NAME, definition, "type")) {
        bpmn_problem(r, r->nodes[element], "`%s` needs zeebe:taskDefinition with a type%s",
                     bpmn_id(r, element), otherwise);
    }
    bpmn_property(r, element, WG_PROP_RETRIES, definition, "retries");
    bpmn_read_headers(r, element);
}

static void read_service(struct bpmn_reader *r, uint32_t element) {
    bpmn_read_job(r, element, "");
}

static void read_receive(struct bpmn_reader *r, uint32_t element) {
    bpmn_read_message(r, element, r->nodes[element]);
}

static void read_user_task(struct bpmn_reader *r, uint32_t element) {
    static const struct {
        const char *extension, *attribute;
        enum wg_model_property name;
    } rows[] = {{"assignmentDefinition", "assignee", WG_PROP_ASSIGNEE},
                {"assignmentDefinition", "candidateGroups", WG_PROP_CANDIDATE_GROUPS},
                {"assignmentDefinition", "candidateUsers", WG_PROP_CANDIDATE_USERS},
                {"taskSchedule", "dueDate", WG_PROP_DUE_DATE},
                {"taskSchedule", "followUpDate", WG_PROP_FOLLOW_UP_DATE},
                {"formDefinition", "externalReference", WG_PROP_FORM_REFERENCE},
                {"priorityDefinition", "priority", WG_PROP_PRIORITY}};
    const xmlNode *node = r->nodes[element];
    if (sim_bpmn_extension(node, "userTask") == NULL) {
        r->elements[element].kind = WG_MODEL_TASK;
        r->elements[element].guise = WG_AS_USER_TASK;
        wg_model_add_property(r->model, element, WG_PROP_NAME,
                              wg_bytes_str("io.camunda.zeebe:userTask"));
        wg_model_add_property(r->model, element, WG_PROP_RETRIES, wg_bytes_str("1"));
    }
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        bpmn_property(r, element, rows[i].name, sim_bpmn_extension(node, rows[i].extension),
                      rows[i].attribute);
    }
    bpmn_read_headers(r, element);
}

static void need(struct bpmn_reader *r, uint32_t element, enum wg_model_property name,
                 const char *extension, const char *attribute) {
    const xmlNode *node = r->nodes[element];
    if (!bpmn_property(r, element, name, sim_bpmn_extension(node, extension), attribute)) {
        bpmn_problem(r, node, "`%s` needs zeebe:%s with %s", bpmn_id(r, element), extension,
                     attribute);
    }
}

static void read_script(struct bpmn_reader *r, uint32_t element) {
    if (sim_bpmn_extension(r->nodes[element], "script") == NULL) {
        bpmn_read_job(r, element, ", or zeebe:script");
        return;
    }
    need(r, element, WG_PROP_RESULT, "script", "expression");
    need(r, element, WG_PROP_RESULT_VARIABLE, "script", "resultVariable");
}

static void read_decision(struct bpmn_reader *r, uint32_t element) {
    if (sim_bpmn_extension(r->nodes[element], "calledDecision") == NULL) {
        bpmn_read_job(r, element, ", or zeebe:calledDecision");
        return;
    }
    need(r, element, WG_PROP_NAME, "calledDecision", "decisionId");
    need(r, element, WG_PROP_RESULT_VARIABLE, "calledDecision", "resultVariable");
}

static void read_call(struct bpmn_reader *r, uint32_t element) {
    const xmlNode *called = sim_bpmn_extension(r->nodes[element], "calledElement");
    need(r, element, WG_PROP_NAME, "calledElement", "processId");
    if (!sim_bpmn_flag(called, "propagateAllParentVariables", true)) {
        r->elements[element].flags |= WG_MODEL_KEEPS_PARENT;
    }
    if (!sim_bpmn_flag(called, "propagateAllChildVariables", true)) {
        r->elements[element].flags |= WG_MODEL_KEEPS_CHILD;
    }
}

bool bpmn_has_room_inside(struct bpmn_reader *r, uint32_t scope) {
    uint32_t depth = 1;
    for (uint32_t i = scope; i != 0; i = r->elements[i].scope) {
        depth++;
    }
    if (depth > SIM_PROCESS_DEPTH_MAX) {
        bpmn_problem(
            r, r->nodes[scope],
            "sub-processes and multi-instance activities are nested more than %d deep",
            SIM_PROCESS_DEPTH_MAX - 1);
    }
    return depth <= SIM_PROCESS_DEPTH_MAX;
}

static void read_sub_process(struct bpmn_reader *r, uint32_t element) {
    if (sim_bpmn_flag(r->nodes[element], "triggeredByEvent", false)) {
        r->elements[element].kind = WG_MODEL_EVENT_SUBPROCESS;
        if (r->elements[r->model->scope].kind == WG_MODEL_MULTI) {
            bpmn_problem(r, r->nodes[element], "an event sub-process cannot be multi-instance");
        }
    }
    if (bpmn_has_room_inside(r, element)) {
        bpmn_read_container(r, element);
    }
}

/* What is added next is inside it. */
static void enter_body(struct bpmn_reader *r, const xmlNode *node, const xmlNode *loop) {
    const xmlNode *zeebe = sim_bpmn_extension(loop, "loopCharacteristics");
    uint32_t body = bpmn_add(r, node, WG_MODEL_MULTI);
    if (body == 0 || !bpmn_has_room_inside(r, body)) {
        return;
    }
    if (!bpmn_property(r, body, WG_PROP_COLLECTION, zeebe, "inputCollection")) {
        bpmn_problem(r, loop,
                     "a multi-instance activity needs zeebe:loopCharacteristics with "
                     "inputCollection");
    }
    bpmn_property(r, body, WG_PROP_ITEM, zeebe, "inputElement");
    bpmn_property(r, body, WG_PROP_CONDITION, sim_bpmn_child(loop, "completionCondition"), NULL);
    bool collects = bpmn_property(r, body, WG_PROP_RESULT_VARIABLE, zeebe, "outputCollection");
    if (bpmn_property(r, body, WG_PROP_RESULT, zeebe, "outputElement") != collects) {
        bpmn_problem(r, zeebe, "outputCollection and outputElement must be used together");
    }
    r->elements[body].flags = sim_bpmn_flag(loop, "isSequential", false) ? WG_MODEL_SEQUENTIAL : 0;
    r->model->scope = body;
}

static const struct activity {
    const char *name;
    enum wg_model_kind kind;
    enum wg_model_guise guise;
    void (*read)(struct bpmn_reader *r, uint32_t element);
} activities[] = {
    {"serviceTask", WG_MODEL_TASK, WG_AS_ITS_KIND, read_service},
    {"sendTask", WG_MODEL_TASK, WG_AS_SEND_TASK, read_service},
    {"receiveTask", WG_MODEL_MESSAGE, WG_AS_RECEIVE_TASK, read_receive},
    {"userTask", WG_MODEL_USER_TASK, WG_AS_ITS_KIND, read_user_task},
    {"scriptTask", WG_MODEL_SCRIPT, WG_AS_SCRIPT_TASK, read_script},
    {"businessRuleTask", WG_MODEL_DECISION, WG_AS_RULE_TASK, read_decision},
    {"manualTask", WG_MODEL_PASS, WG_AS_MANUAL_TASK, NULL},
    {"task", WG_MODEL_PASS, WG_AS_ITS_KIND, NULL},
    {"callActivity", WG_MODEL_CALL, WG_AS_ITS_KIND, read_call},
    {"subProcess", WG_MODEL_SUBPROCESS, WG_AS_ITS_KIND, read_sub_process},
    {"adHocSubProcess", WG_MODEL_AD_HOC, WG_AS_ITS_KIND, bpmn_read_ad_hoc},
};

static void read_activity(struct bpmn_reader *r, const xmlNode *node, const struct activity *row) {
    const xmlNode *loop = sim_bpmn_child(node, "multiInstanceLoopCharacteristics");
    uint32_t scope = r->model->scope;
    if (sim_bpmn_child(node, "standardLoopCharacteristics") != NULL) {
        bpmn_problem(r, node,
                     "the loop marker is not supported; use multi-instance or a sequence flow that "
                     "loops back");
    }
    if (loop != NULL) {
        enter_body(r, node, loop);
    }
    uint32_t element = bpmn_add(r, node, row->kind);
    if (element != 0) {
        if (sim_bpmn_flag(node, "isForCompensation", false)) {
            uint32_t outermost = r->model->scope != scope ? r->model->scope : element;
            r->elements[outermost].flags |= WG_MODEL_FOR_COMPENSATION;
        }
        r->elements[element].guise = row->guise & 15u;
        bpmn_read_mappings(r, element);
        if (row->read != NULL) {
            row->read(r, element);
        }
    }
    r->model->scope = scope;
}

static const struct activity *activity_of(const xmlNode *node) {
    for (size_t i = 0; i < sizeof activities / sizeof *activities; i++) {
        if (sim_bpmn_is(node, activities[i].name)) {
            return &activities[i];
        }
    }
    return NULL;
}

bool bpmn_is_activity(const xmlNode *node) {
    return activity_of(node) != NULL;
}

bool bpmn_read_activity(struct bpmn_reader *r, const xmlNode *node) {
    const struct activity *row = activity_of(node);
    if (row != NULL) {
        read_activity(r, node, row);
    }
    return row != NULL;
}
