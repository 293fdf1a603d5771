/* Draws the execution listeners and task listeners of a BPMN element. */
#include "sim/sweep/swarm/bpmn.h"

#define RECORDS_PER_LISTENER 7

static void write_listeners(struct bpmn_draw *m, const char *tag, const char *events,
                            const char *counts, bool has_headers, uint32_t times) {
    text_format(m->xml, "<zeebe:%ss>", tag);
    for (uint32_t left = swarm_number(m->w, counts); left > 0; left--) {
        text_format(m->xml, "<zeebe:%s", tag);
        bpmn_pick(m, " eventType=\"", events, "\"");
        text_format(m->xml, " type=\"%s%u\"", swarm_chance(m->w, 10) ? "=hook" : "hook", left);
        bpmn_pick(m, "", "|| retries=\"1\"| retries=\"7\"", ">");
        if (has_headers && swarm_chance(m->w, 40)) {
            text_add(m->xml, "<zeebe:taskHeaders><zeebe:header key=\"team\" value=\"red\"/>"
                             "</zeebe:taskHeaders>");
        }
        text_format(m->xml, "</zeebe:%s>", tag);
        m->records += RECORDS_PER_LISTENER * times;
    }
    text_format(m->xml, "</zeebe:%ss>", tag);
}

void bpmn_write_execution_listeners(struct bpmn_draw *m, const char *events, uint32_t times) {
    if (bpmn_uses(m, BPMN_EXECUTION_LISTENERS, 30)) {
        write_listeners(m, "executionListener", events, "1|1|2|3",
                        bpmn_has(m, BPMN_LATER_LISTENERS), times);
    }
}

void bpmn_write_task_listeners(struct bpmn_draw *m, uint32_t times) {
    if (bpmn_uses(m, BPMN_TASK_LISTENERS, 80)) {
        write_listeners(m, "taskListener", "creating|assigning|updating|completing|canceling",
                        "1|2|3|5", false, 2 * times);
    }
}

void bpmn_write_extensions(struct bpmn_draw *m, const char *events, uint32_t times) {
    if (bpmn_has(m, BPMN_EXECUTION_LISTENERS)) {
        text_add(m->xml, "<extensionElements>");
        bpmn_write_execution_listeners(m, events, times);
        text_add(m->xml, "</extensionElements>");
    }
}
