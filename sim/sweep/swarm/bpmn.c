/* Draws a BPMN file: the process `model`, those that it calls, and one that its events also start.
 * Each is a tree of blocks. Branches may end early, so joins need not match their splits. */
#include "sim/sweep/swarm/bpmn.h"

#include "waggle/zeebe_version.h"

#include <stdio.h>

#define DEPTH_MAX 3
#define IDS_PER_PROCESS 110 /* open blocks may add as many again */
#define BRANCHES_MAX 3
#define TOOLS_MAX 3
#define CONDITIONS "a = 1|a = 2|a > 1|b = 1|b != 1|b &lt; 2|true|false"

/* The end of a path so far. */
struct tail {
    uint32_t node; /* 0 = the path has ended */
    uint32_t flow; /* the ID that its next flow must have, or 0 */
    uint32_t next; /* the same for its next node */
    text_view condition;
};

struct place {
    uint32_t depth;
    uint32_t times; /* how often an instance gets here, estimated */
};

static struct tail draw_path(struct bpmn_draw *m, struct tail tail, struct place place,
                             uint32_t least);
static uint32_t draw_scope(struct bpmn_draw *m, struct place place);
static uint32_t draw_event_subprocesses(struct bpmn_draw *m, struct place place);
static struct tail draw_activity(struct bpmn_draw *m, struct tail tail, struct place place);

static struct tail after(uint32_t node) {
    return (struct tail){.node = node};
}

static struct place inside(struct place place, uint32_t times) {
    return (struct place){place.depth + 1, place.times * times};
}

static void connect(struct bpmn_draw *m, struct tail tail, uint32_t target) {
    if (tail.node == 0) {
        return;
    }
    text_format(m->xml, "<sequenceFlow id=\"e%u\" sourceRef=\"e%u\" targetRef=\"e%u\">",
                tail.flow != 0 ? tail.flow : ++m->ids, tail.node, target);
    if (tail.condition.len > 0) {
        text_format(m->xml, "<conditionExpression>=%.*s</conditionExpression>",
                    TEXT_ARG(tail.condition));
    }
    text_add(m->xml, "</sequenceFlow>\n");
}

/* Leaves the start tag open for attributes. */
static uint32_t begin(struct bpmn_draw *m, struct tail tail, const char *tag, struct place place) {
    uint32_t id = tail.next != 0 ? tail.next : ++m->ids;
    connect(m, tail, id);
    text_format(m->xml, "<%s id=\"e%u\"", tag, id);
    m->records += 7 * place.times;
    return id;
}

static uint32_t add_node(struct bpmn_draw *m, struct tail tail, const char *tag,
                         struct place place) {
    uint32_t id = begin(m, tail, tag, place);
    text_add(m->xml, "/>\n");
    return id;
}

static void write_mappings(struct bpmn_draw *m, bool has_inputs) {
    static const char sources[] = "a|b|c|1|2|[a, b]|assert(c, c != null)";
    if (!bpmn_uses(m, BPMN_MAPPINGS, 40)) {
        return;
    }
    text_add(m->xml, "<zeebe:ioMapping>");
    for (uint32_t left = swarm_between(m->w, 1, 2); left > 0; left--) {
        bool is_input = has_inputs && swarm_chance(m->w, 50);
        bpmn_pick(m, is_input ? "<zeebe:input source=\"=" : "<zeebe:output source=\"=", sources,
                  "\"");
        bpmn_pick(m, " target=\"", "a|b|c|d.x|d.y|d.z", "\"/>");
    }
    if (has_inputs && m->is_ad_hoc && bpmn_uses(m, BPMN_AD_HOC_WORKERS, 60)) {
        bpmn_pick(m, "<zeebe:input source='=fromAi(toolCall.x, \"X\", \"",
                  "string|number|boolean|array|object", "\")' target=\"x\"/>");
    }
    if (has_inputs && bpmn_uses(m, BPMN_MESSAGES, 30)) { /* hides a correlation key */
        text_add(m->xml, "<zeebe:input source='=\"inner\"' target=\"key\"/>");
    }
    text_add(m->xml, "</zeebe:ioMapping>");
}

static void finish_event(struct bpmn_draw *m, const char *tag, struct bpmn_event event,
                         enum bpmn_position position) {
    text_add(m->xml, "><extensionElements>");
    write_mappings(m, false);
    bpmn_write_execution_listeners(m, position == BPMN_IN_FLOW ? "start|end" : "end", 1);
    text_add(m->xml, "</extensionElements>");
    bpmn_write_event(m, event, position);
    text_format(m->xml, "</%s>\n", tag);
}

static struct tail draw_catch(struct bpmn_draw *m, struct tail tail, struct place place,
                              uint32_t *taken) {
    uint32_t id = begin(m, tail, "intermediateCatchEvent", place);
    finish_event(m, "intermediateCatchEvent", bpmn_draw_event(m, BPMN_IN_FLOW, taken),
                 BPMN_IN_FLOW);
    return after(id);
}

static struct tail draw_throw(struct bpmn_draw *m, struct tail tail, struct place place,
                              bool ends) {
    const char *tag = ends ? "endEvent" : "intermediateThrowEvent";
    uint32_t id = begin(m, tail, tag, place);
    text_add(m->xml, ">");
    bpmn_write_throw(m, ends);
    text_format(m->xml, "</%s>\n", tag);
    return after(ends ? 0 : id);
}

static void draw_end(struct bpmn_draw *m, struct tail tail, struct place place) {
    if (tail.node != 0 && m->is_ad_hoc) { /* a catch event must not be the last node there */
        add_node(m, tail, "task", place);
    } else if (tail.node != 0 && swarm_chance(m->w, place.depth > 0 ? 60 : 20)) {
        draw_throw(m, tail, place, true);
    } else if (tail.node != 0 && swarm_chance(m->w, 70)) {
        add_node(m, tail, "endEvent", place);
    }
}

/* What follows an event that can occur any number of times must not cause further ones. */
static void draw_handler(struct bpmn_draw *m, struct bpmn_event event, uint32_t id,
                         struct place place) {
    uint32_t features = m->features;
    if (!event.interrupts) {
        m->features &= ~(1U << BPMN_MESSAGES | 1U << BPMN_SIGNALS | 1U << BPMN_ESCALATIONS |
                         1U << BPMN_CALLS);
    }
    place = inside(place, event.interrupts ? 1 : 2);
    bool is_frequent = !event.interrupts && event.kind == BPMN_SIGNALS;
    m->has_fan_out |= is_frequent;
    draw_end(m, is_frequent ? after(id) : draw_path(m, after(id), place, 0), place);
    m->features = features;
}

static struct tail draw_boundaries(struct bpmn_draw *m, uint32_t activity, struct place place,
                                   uint32_t *taken) {
    struct tail tail = after(activity);
    for (uint32_t left = swarm_number(m->w, "1|1|2|3"); left > 0; left--) {
        struct bpmn_event event = bpmn_draw_event(m, BPMN_AT_BOUNDARY, taken);
        uint32_t id = begin(m, after(0), "boundaryEvent", place);
        text_format(m->xml, " attachedToRef=\"e%u\" cancelActivity=\"%s\"", activity,
                    event.interrupts ? "true" : "false");
        finish_event(m, "boundaryEvent", event, BPMN_AT_BOUNDARY);
        if (event.interrupts && swarm_chance(m->w, 40)) {
            tail = after(add_node(m, tail, "exclusiveGateway", place));
            connect(m, after(id), tail.node);
        } else {
            draw_handler(m, event, id, place);
        }
    }
    return tail;
}

static void write_multi_instance(struct bpmn_draw *m) {
    bpmn_pick(m, "<multiInstanceLoopCharacteristics isSequential=\"", "true|false|false", "\">");
    bpmn_pick(m, "<extensionElements><zeebe:loopCharacteristics inputCollection=\"=",
              "[]|[1]|[1, 2]|[2, 1, 3]|[3, 1, 2]|items|items", "\"");
    bpmn_pick(m, "", "| inputElement=\"a\"| inputElement=\"item\"", "");
    if (swarm_chance(m->w, 60)) {
        text_format(m->xml, " outputCollection=\"results%u\"", ++m->ids);
        bpmn_pick(m, " outputElement=\"=", "a|b|c|loopCounter", "\"");
    }
    text_add(m->xml, "/></extensionElements>");
    if (swarm_chance(m->w, 45)) {
        bpmn_pick(m, "<completionCondition>=",
                  "true|b = 1|numberOfCompletedInstances > 1|numberOfActiveInstances = 1|"
                  "numberOfActiveInstances &lt; 2|numberOfInstances > 1|loopCounter = 2",
                  "</completionCondition>");
    }
    text_add(m->xml, "</multiInstanceLoopCharacteristics>");
}

enum activity { SERVICE, USER, SCRIPT, DECISION, MANUAL, RECEIVE, CALL, SUBPROCESS, AD_HOC };

static enum activity choose_activity(struct bpmn_draw *m, struct place place) {
    if (place.depth < DEPTH_MAX && place.times < 4 && m->ids < m->last_id &&
        bpmn_uses(m, BPMN_AD_HOC, place.depth == 0 ? 45 : 15)) {
        return AD_HOC;
    }
    if (m->called_count > 0 && bpmn_uses(m, BPMN_CALLS, 45)) {
        return CALL;
    }
    if (place.depth < DEPTH_MAX && bpmn_uses(m, BPMN_SUBPROCESSES, 45)) {
        return SUBPROCESS;
    }
    if (bpmn_uses(m, BPMN_MESSAGES, 15)) {
        return RECEIVE;
    }
    if (swarm_chance(m->w, bpmn_has(m, BPMN_TASK_LISTENERS) ? 50 : 15)) {
        return USER;
    }
    return swarm_chance(m->w, 50) ? SERVICE : (enum activity)swarm_below(m->w, RECEIVE);
}

static void write_headers(struct bpmn_draw *m) {
    if (swarm_chance(m->w, 30)) {
        text_add(m->xml, "<zeebe:taskHeaders><zeebe:header key=\"team\" value=\"blue\"/>"
                         "<zeebe:header key=\"size\" value=\"2\"/></zeebe:taskHeaders>");
    }
}

static void write_assignment(struct bpmn_draw *m) {
    if (swarm_chance(m->w, 60)) {
        bpmn_pick(m, "<zeebe:assignmentDefinition", "| assignee=\"ada\"| assignee=\"=owner\"", "");
        bpmn_pick(m, " candidateGroups=\"", "sales|sales,legal", "\" candidateUsers=\"bo,cy\"/>");
        bpmn_pick(m, "<zeebe:priorityDefinition priority=\"", "0|30|100", "\"/>");
    }
}

static void write_schedule_and_form(struct bpmn_draw *m) {
    if (swarm_chance(m->w, 70)) {
        text_add(m->xml, "<zeebe:taskSchedule dueDate=\"2030-06-30T02:30:00+02:00[Europe/Berlin]\" "
                         "followUpDate=\"2030-01-01T23:00:00Z\"/>"
                         "<zeebe:formDefinition externalReference=\"approval\"/>");
    }
}

static void write_details(struct bpmn_draw *m, enum activity kind, uint32_t id, uint32_t times) {
    if (kind == SERVICE) {
        bpmn_pick(m, "<zeebe:taskDefinition type=\"", "work|work|mail|=kind", "\"");
        bpmn_pick(m, "", "|| retries=\"1\"| retries=\"7\"", "/>");
        write_headers(m);
        m->records += 6 * times;
        if (bpmn_uses(m, BPMN_ERRORS, 50)) {
            text_view code = swarm_word(m->w, "LOST|FRAUD");
            swarm_put(m->w, NULL, "{ for: e%u, weight: 3 }, { for: e%u, error: %.*s }", id, id,
                      TEXT_ARG(code));
        }
    } else if (kind == USER) {
        text_add(m->xml, "<zeebe:userTask/>");
        write_assignment(m);
        write_schedule_and_form(m);
        bpmn_write_task_listeners(m, times);
        write_headers(m);
    } else if (kind == SCRIPT) {
        bpmn_pick(m, "<zeebe:script resultVariable=\"b\" expression=\"=", "1|a|assert(a, a > 0)",
                  "\"/>");
    } else if (kind == DECISION) {
        text_add(m->xml, "<zeebe:calledDecision decisionId=\"risk\" resultVariable=\"a\"/>");
    } else if (kind == CALL) {
        uint32_t called = swarm_below(m->w, m->called_count);
        m->records += m->called_records[called] * times;
        text_format(m->xml, "<zeebe:calledElement processId=\"called%u\"", called + 1);
        bpmn_pick(m, " propagateAllChildVariables=\"", "true|false", "\"");
        bpmn_pick(m, " propagateAllParentVariables=\"", "true|true|false", "\"/>");
    }
}

/* The elements that can be activated have consecutive IDs. */
struct ad_hoc {
    uint32_t first, count;
    bool has_worker;
};

/* Ends the start tag, and begins the extensions. */
static struct ad_hoc write_ad_hoc(struct bpmn_draw *m) {
    struct ad_hoc ad_hoc = {.first = m->ids + 1, .count = swarm_between(m->w, 1, TOOLS_MAX)};
    m->ids += ad_hoc.count;
    ad_hoc.has_worker = bpmn_uses(m, BPMN_AD_HOC_WORKERS, 55);
    if (!ad_hoc.has_worker && bpmn_uses(m, BPMN_AD_HOC_WORKERS, 35)) {
        text_add(m->xml, " cancelRemainingInstances=\"false\"");
    }
    text_add(m->xml, "><extensionElements>");
    text_add(m->xml, ad_hoc.has_worker ? "<zeebe:taskDefinition type=\"agent\"/>" : "");
    text_add(m->xml, "<zeebe:adHoc");
    if (!ad_hoc.has_worker && swarm_chance(m->w, 30)) {
        text_format(m->xml, " activeElementsCollection='=[\"e%u\", \"e%u\"]'", ad_hoc.first,
                    m->ids);
    } else if (!ad_hoc.has_worker && !bpmn_uses(m, BPMN_AD_HOC_WORKERS, 30)) {
        text_format(m->xml, " activeElementsCollection=\"=tools%u\"", ad_hoc.first);
    }
    if (bpmn_uses(m, BPMN_AD_HOC_WORKERS, 60)) {
        text_format(m->xml, " outputCollection=\"results%u\"", ad_hoc.first);
        bpmn_pick(m, " outputElement=\"=", "a|b|c|{id: toolCall._meta.id, content: c}", "\"");
    }
    text_add(m->xml, "/>");
    return ad_hoc;
}

/* Returns the names that its event sub-processes wait for. */
static uint32_t draw_tools(struct bpmn_draw *m, struct ad_hoc ad_hoc, struct place place) {
    uint32_t compensable = m->compensable;
    bool is_ad_hoc = m->is_ad_hoc;
    m->compensable = 0;
    m->is_ad_hoc = true;
    place.times *= ad_hoc.has_worker ? 2 : 1;
    for (uint32_t i = 0; i < ad_hoc.count; i++) {
        struct tail tool = draw_activity(m, (struct tail){.next = ad_hoc.first + i}, place);
        if (swarm_chance(m->w, 35)) {
            draw_end(m, draw_path(m, tool, place, 0), place);
        }
    }
    m->is_ad_hoc = false;
    m->compensable = 0; /* the tools are in scopes of their own */
    uint32_t taken = draw_event_subprocesses(m, place);
    if (!ad_hoc.has_worker && bpmn_uses(m, BPMN_AD_HOC_WORKERS, 50)) {
        bpmn_pick(m, "<completionCondition>=", "true|b = 1|a > 1|done", "</completionCondition>");
    }
    m->compensable = compensable;
    m->is_ad_hoc = is_ad_hoc;
    return taken;
}

struct drawn_activity {
    uint32_t id, taken;
    enum activity kind;
};

static struct drawn_activity write_activity(struct bpmn_draw *m, struct tail tail,
                                            struct place place, const char *attributes) {
    static const char *const tags[] = {"serviceTask",      "userTask",   "scriptTask",
                                       "businessRuleTask", "manualTask", "receiveTask",
                                       "callActivity",     "subProcess", "adHocSubProcess"};
    enum activity kind = choose_activity(m, place);
    bool repeats = place.times < 4 && bpmn_uses(m, BPMN_MULTI_INSTANCE, 40);
    struct place inner = inside(place, repeats ? 3 : 1);
    uint32_t id = begin(m, tail, tags[kind], inner), taken = 0;
    text_add(m->xml, attributes);
    struct ad_hoc ad_hoc = {0};
    if (kind == AD_HOC) {
        ad_hoc = write_ad_hoc(m);
    } else {
        text_add(m->xml, kind == RECEIVE ? " messageRef=\"receipt\"" : "");
        text_add(m->xml, "><extensionElements>");
    }
    write_details(m, kind, id, inner.times);
    write_mappings(m, true);
    bool has_before_all = repeats && bpmn_has(m, BPMN_LATER_LISTENERS);
    bpmn_write_execution_listeners(m, has_before_all ? "start|end|beforeAll|beforeAll"
                                                     : "start|end",
                                   inner.times);
    text_add(m->xml, "</extensionElements>");
    if (repeats) {
        write_multi_instance(m);
    }
    if (kind >= SUBPROCESS) {
        text_add(m->xml, "\n");
        taken = kind == AD_HOC ? draw_tools(m, ad_hoc, inner) : draw_scope(m, inner);
    }
    text_format(m->xml, "</%s>\n", tags[kind]);
    return (struct drawn_activity){id, taken, kind};
}

static void draw_compensation_handler(struct bpmn_draw *m, uint32_t activity, struct place place) {
    uint32_t event = begin(m, after(0), "boundaryEvent", place);
    text_format(m->xml, " attachedToRef=\"e%u\"><compensateEventDefinition/></boundaryEvent>\n",
                activity);
    uint32_t handler =
        write_activity(m, after(0), inside(place, 1), " isForCompensation=\"true\"").id;
    text_format(m->xml, "<association id=\"e%u\" sourceRef=\"e%u\" targetRef=\"e%u\"/>\n",
                ++m->ids, event, handler);
    m->compensable = activity;
}

static struct tail draw_activity(struct bpmn_draw *m, struct tail tail, struct place place) {
    struct drawn_activity a = write_activity(m, tail, place, "");
    if (m->ids < m->last_id && bpmn_uses(m, BPMN_COMPENSATION, 55)) {
        draw_compensation_handler(m, a.id, place);
    }
    bool has_events =
        m->ids < m->last_id && bpmn_uses(m, BPMN_BOUNDARIES, a.kind >= CALL ? 80 : 50);
    return has_events ? draw_boundaries(m, a.id, place, &a.taken) : after(a.id);
}

/* A path that may end at a boundary event instead of reaching its join. */
static struct tail draw_timeout(struct bpmn_draw *m, struct tail tail, struct place place) {
    uint32_t task = begin(m, tail, "userTask", place);
    text_add(m->xml, "><extensionElements><zeebe:userTask/>");
    bpmn_write_task_listeners(m, place.times);
    text_add(m->xml, "</extensionElements></userTask>\n");
    begin(m, after(0), "boundaryEvent", place);
    text_format(m->xml,
                " attachedToRef=\"e%u\"><timerEventDefinition><timeDuration>PT1S</timeDuration>"
                "</timerEventDefinition></boundaryEvent>\n",
                task);
    return after(task);
}

/* A path that waits, and then may end instead of reaching its join. */
static struct tail draw_exit(struct bpmn_draw *m, struct tail tail, struct place place) {
    uint32_t timer = begin(m, tail, "intermediateCatchEvent", place);
    text_add(m->xml, "><timerEventDefinition><timeDuration>PT3S</timeDuration>"
                     "</timerEventDefinition></intermediateCatchEvent>\n");
    uint32_t gateway = begin(m, after(timer), "exclusiveGateway", place), onward = ++m->ids;
    text_format(m->xml, " default=\"e%u\"/>\n", onward);
    add_node(m, (struct tail){.node = gateway, .condition = swarm_word(m->w, "true|a = 1|b != 1")},
             "endEvent", place);
    return (struct tail){.node = gateway, .flow = onward};
}

enum gateway { EXCLUSIVE, INCLUSIVE, PARALLEL, EVENT_BASED };

static struct tail draw_gateway(struct bpmn_draw *m, struct tail tail, struct place place) {
    static const char *const tags[] = {"exclusiveGateway", "inclusiveGateway", "parallelGateway",
                                       "eventBasedGateway"};
    enum gateway kind = (enum gateway)swarm_number(m->w, "0|1|1|2|3");
    uint32_t id = begin(m, tail, tags[kind], place), count = swarm_between(m->w, 2, BRANCHES_MAX);
    uint32_t default_flow = kind <= INCLUSIVE && swarm_chance(m->w, 70) ? ++m->ids : 0;
    uint32_t join = ++m->ids, joined = 0, taken = 0;
    if (default_flow != 0) {
        text_format(m->xml, " default=\"e%u\"", default_flow);
    }
    text_add(m->xml, ">");
    bpmn_write_extensions(m, "start", place.times);
    text_format(m->xml, "</%s>\n", tags[kind]);
    for (uint32_t i = 0; i < count; i++) {
        struct tail branch = {.node = id, .flow = i == 0 ? default_flow : 0};
        if (kind == EVENT_BASED) {
            branch = draw_catch(m, branch, place, &taken);
        } else if (kind <= INCLUSIVE && branch.flow == 0) {
            bool is_likely = kind == INCLUSIVE && swarm_chance(m->w, 50);
            branch.condition = swarm_word(m->w, is_likely ? "true" : CONDITIONS);
        }
        branch = draw_path(m, branch, inside(place, 1), 0);
        if (kind == INCLUSIVE && m->ids < m->last_id && swarm_chance(m->w, 40)) {
            bool exits = !m->is_ad_hoc && swarm_chance(m->w, 50);
            branch = (exits ? draw_exit : draw_timeout)(m, branch, place);
        }
        if (i > 0 && !m->is_ad_hoc && swarm_chance(m->w, 25)) {
            draw_throw(m, branch, place, true);
        } else {
            connect(m, branch, join);
            joined++;
        }
    }
    enum gateway merge = kind == EVENT_BASED ? EXCLUSIVE : kind;
    merge = swarm_chance(m->w, 20) ? (enum gateway)swarm_below(m->w, PARALLEL) : merge;
    text_format(m->xml, "<%s id=\"e%u\">", tags[merge], join);
    bpmn_write_extensions(m, "start", place.times);
    text_format(m->xml, "</%s>\n", tags[merge]);
    m->records += 7 * place.times * joined;
    return after(join);
}

/* Its body runs twice, and a flow or a link leads back. */
static struct tail draw_loop(struct bpmn_draw *m, struct tail tail, struct place place) {
    struct place body = inside(place, 2);
    uint32_t head = add_node(m, tail, "exclusiveGateway", body);
    uint32_t count = begin(m, draw_path(m, after(head), body, 1), "scriptTask", body);
    text_format(m->xml,
                "><extensionElements><zeebe:script resultVariable=\"n%u\" expression=\"=if n%u = "
                "null then 1 else 2\"/></extensionElements></scriptTask>\n",
                count, count);
    uint32_t gateway = begin(m, after(count), "exclusiveGateway", body), way_out = ++m->ids;
    text_format(m->xml, " default=\"e%u\"/>\n", way_out);
    char condition[24];
    snprintf(condition, sizeof condition, "n%u = 1", count);
    struct tail back = {.node = gateway, .condition = text_of(condition)};
    for (uint32_t i = swarm_number(m->w, "0|2"); i > 0; i--) {
        const char *tag = i == 2 ? "intermediateThrowEvent" : "intermediateCatchEvent";
        back = after(begin(m, i == 2 ? back : after(0), tag, place));
        text_format(m->xml, "><linkEventDefinition name=\"link%u\"/></%s>\n", count, tag);
    }
    connect(m, back, head);
    return after(add_node(m, (struct tail){.node = gateway, .flow = way_out}, "task", place));
}

static struct tail draw_step(struct bpmn_draw *m, struct tail tail, struct place place) {
    uint32_t taken = 0;
    if (place.depth < DEPTH_MAX && bpmn_uses(m, BPMN_GATEWAYS, 40)) {
        return draw_gateway(m, tail, place);
    }
    if (place.depth < DEPTH_MAX && place.times < 3 && !m->is_ad_hoc &&
        bpmn_uses(m, BPMN_LOOPS, 15)) {
        return draw_loop(m, tail, place);
    }
    if (swarm_chance(m->w, 25)) {
        return draw_catch(m, tail, place, &taken);
    }
    return swarm_chance(m->w, 15) ? draw_throw(m, tail, place, false)
                                  : draw_activity(m, tail, place);
}

static struct tail draw_path(struct bpmn_draw *m, struct tail tail, struct place place,
                             uint32_t least) {
    uint32_t count = swarm_between(m->w, least, place.depth == 0 ? 3 : least + 1);
    for (; count > 0 && m->steps_left > 0 && m->ids < m->last_id; count--) {
        m->steps_left--;
        tail = draw_step(m, tail, place);
    }
    return tail;
}

/* Returns the names that they wait for. */
static uint32_t draw_event_subprocesses(struct bpmn_draw *m, struct place place) {
    uint32_t count = bpmn_uses(m, BPMN_EVENT_SUBPROCESSES, 60) ? swarm_number(m->w, "1|1|2|3") : 0;
    uint32_t taken = 0;
    for (; count > 0 && m->ids < m->last_id; count--) {
        struct bpmn_event event = bpmn_draw_event(m, BPMN_IN_SUBPROCESS, &taken);
        begin(m, after(0), "subProcess", place);
        text_add(m->xml, " triggeredByEvent=\"true\">\n");
        bpmn_write_extensions(m, "start|end", place.times);
        uint32_t compensable = m->compensable;
        uint32_t id = begin(m, after(0), "startEvent", place);
        text_format(m->xml, " isInterrupting=\"%s\"", event.interrupts ? "true" : "false");
        finish_event(m, "startEvent", event, BPMN_IN_SUBPROCESS);
        draw_handler(m, event, id, place);
        m->compensable = compensable;
        text_add(m->xml, "</subProcess>\n");
    }
    return taken;
}

static uint32_t draw_contents(struct bpmn_draw *m, struct tail tail, struct place place) {
    uint32_t compensable = m->compensable;
    bool is_ad_hoc = m->is_ad_hoc;
    m->compensable = 0;
    m->is_ad_hoc = false;
    tail = draw_path(m, tail, place, 1);
    if (bpmn_uses(m, BPMN_COMPENSATION, m->compensable != 0 ? 60 : 25)) {
        tail = after(begin(m, tail, "intermediateThrowEvent", place));
        text_add(m->xml, ">");
        bpmn_write_compensation(m);
        text_add(m->xml, "</intermediateThrowEvent>\n");
    }
    draw_end(m, tail, place);
    uint32_t taken = draw_event_subprocesses(m, place);
    m->compensable = compensable;
    m->is_ad_hoc = is_ad_hoc;
    return taken;
}

static uint32_t draw_scope(struct bpmn_draw *m, struct place place) {
    return draw_contents(m, after(add_node(m, after(0), "startEvent", place)), place);
}

/* With escapes and wide characters, because exporters cut values at a number of bytes. */
static const char origins[] = "swarm|\"\\U0001F41D\\u20ac\\u00e4\"|\"\\x01\\n\\\\\\u00e4\"";

/* With an answer, a process is a general one whatever its elements are. */
static void begin_process(struct bpmn_draw *m, const char *id, const char *steps) {
    m->steps_left = swarm_number(m->w, steps);
    m->last_id = m->ids + IDS_PER_PROCESS;
    m->records = 8;
    m->has_alarm = false;
    text_format(m->xml, "<process id=\"%s\" isExecutable=\"true\">\n", id);
    bpmn_write_extensions(m, bpmn_has(m, BPMN_LATER_LISTENERS) ? "start|end|cancel" : "start|end",
                          1);
    swarm_open_mapping(m->w, NULL);
    swarm_put(m->w, "bpmn", SWARM_BPMN_FILE);
    swarm_put(m->w, "process", "%s", id);
    swarm_open_list(m->w, "answers");
    text_view origin = swarm_word(m->w, origins);
    swarm_put(m->w, NULL, "{ for: %s, variables: { origin: %.*s } }", id, TEXT_ARG(origin));
}

static uint32_t end_process(struct bpmn_draw *m) {
    text_add(m->xml, "</process>\n");
    if (m->has_alarm) {
        swarm_put(m->w, NULL, "{ for: alarm, never: true }");
    }
    swarm_close(m->w);
    swarm_close(m->w);
    return m->records;
}

/* Clients need a start event that is no timer. */
static struct tail draw_start_events(struct bpmn_draw *m) {
    const struct place nowhere = {0};
    uint32_t merge = add_node(m, after(0), "exclusiveGateway", nowhere), taken = 0;
    bool needs_none = true;
    for (uint32_t left = swarm_number(m->w, "0|1|1|2|3"); left > 0; left--) {
        struct bpmn_event event = bpmn_draw_event(m, BPMN_AT_START, &taken);
        uint32_t id = begin(m, after(0), "startEvent", nowhere);
        finish_event(m, "startEvent", event, BPMN_AT_START);
        connect(m, after(id), merge);
        needs_none = needs_none && event.kind == BPMN_TIMERS;
    }
    if (needs_none || swarm_chance(m->w, 50)) {
        connect(m, after(add_node(m, after(0), "startEvent", nowhere)), merge);
    }
    m->records += 14;
    return after(merge);
}

static uint32_t draw_listener(struct bpmn_draw *m) {
    const struct place top = {.times = 1};
    begin_process(m, "listener", "0");
    uint32_t id = begin(m, after(0), "startEvent", top);
    bpmn_pick(m, "><",
              "messageEventDefinition messageRef=\"order\"|messageEventDefinition "
              "messageRef=\"reply\"|signalEventDefinition signalRef=\"done\"",
              "/></startEvent>\n");
    add_node(m, after(id), "userTask", top);
    return end_process(m);
}

/* Returns the estimated number of records for an instance of `model`. */
static uint32_t draw_processes(struct bpmn_draw *m) {
    const struct place top = {.times = 1};
    for (uint32_t left = bpmn_has(m, BPMN_CALLS) ? swarm_between(m->w, 1, SWARM_CALLED_MAX) : 0;
         left > 0; left--) {
        char id[24];
        snprintf(id, sizeof id, "called%u", m->called_count + 1);
        begin_process(m, id, "1|1|2|3");
        draw_scope(m, inside(top, 1));
        m->called_records[m->called_count++] = end_process(m);
    }
    begin_process(m, "model", "1|2|3|3|5|7");
    m->orders_left = 2;
    draw_contents(m, draw_start_events(m), top);
    uint32_t records = end_process(m);
    return records + (bpmn_uses(m, BPMN_MESSAGES, 25) ? draw_listener(m) : 0);
}

static uint32_t draw_features(struct swarm_draw *d) {
    static const struct {
        uint32_t features, since, percent;
    } rows[] = {{1U << BPMN_EXECUTION_LISTENERS, WG_ZEEBE_8_6, 30},
                {1U << BPMN_COMPENSATION, WG_ZEEBE_8_6, 35},
                {1U << BPMN_AD_HOC, WG_ZEEBE_8_7, 60},
                {1U << BPMN_AD_HOC_WORKERS, WG_ZEEBE_8_8, 80},
                {1U << BPMN_TASK_LISTENERS, WG_ZEEBE_8_8, 60},
                {1U << BPMN_EXECUTION_LISTENERS | 1U << BPMN_LATER_LISTENERS, WG_ZEEBE_8_10, 60}};
    uint32_t features = swarm_below(&d->w, 1U << BPMN_EXECUTION_LISTENERS);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        bool is_drawn = swarm_chance(&d->w, rows[i].percent);
        features |= is_drawn && d->version >= rows[i].since ? rows[i].features : 0;
    }
    return features;
}

/* Returns the estimated number of records for an instance of `called1`, or 0 if there is none. */
static uint32_t draw_file(struct swarm_draw *d, struct swarm_process *process) {
    struct bpmn_draw m = {.w = &d->w, .xml = &d->bpmn};
    m.features = draw_features(d);
    m.features |= d->focus == SWARM_MESSAGES ? 1U << BPMN_MESSAGES : 0;
    text_add(m.xml, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
                    "<definitions xmlns=\"http://www.omg.org/spec/BPMN/20100524/MODEL\" "
                    "xmlns:zeebe=\"http://camunda.org/schema/zeebe/1.0\" "
                    "targetNamespace=\"waggle\">\n");
    *process = (struct swarm_process){
        .id = "model", .records = draw_processes(&m), .has_messages = bpmn_has(&m, BPMN_MESSAGES)};
    d->has_fan_out = m.has_fan_out;
    bpmn_write_names(&m);
    text_add(m.xml, "</definitions>\n");
    return m.called_records[0];
}

/* A deployment holds the file and its compiled form up to three times, in half a segment.
 * Signals that start work in every instance would overload a slow network. */
void swarm_draw_bpmn(struct swarm_draw *d, struct swarm_process *process) {
    size_t before = d->w.out.len;
    uint32_t called_records;
    do {
        d->w.out.len = before;
        d->bpmn.len = 0;
        called_records = draw_file(d, process);
    } while ((d->bpmn.len * 2 + 2048) * 3 > d->segment_kib * 512 ||
             (d->has_fan_out && d->has_slow_network));
    if (called_records > 0 && d->distributes) { /* with a load of its own, it gets new versions */
        d->processes[d->process_count++] = (struct swarm_process){
            .id = "called1", .records = 3 * called_records, .has_messages = process->has_messages};
    }
}
