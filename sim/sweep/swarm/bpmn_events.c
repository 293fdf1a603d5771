/* Draws the events of a BPMN file. They share a few names, so that they compete.
 *
 * No instance may cause an endless chain of others. So the message `order` and the signal `alarm`
 * start the main process, but no element throws them, no called process waits for `order`, and no
 * client broadcasts `alarm` for a waiting instance. */
#include "sim/sweep/swarm/bpmn.h"

/* Clocks start at 22:13:20 on that day. */
#define DAY "2023-11-14T"
#define DURATIONS "PT0S|PT0.01S|PT0.04S|PT0.2S|PT1S|PT1S|PT2S|PT3S|PT5S|PT12S"
#define DATES                                                                                      \
    "2020-02-29T00:00:00Z|" DAY "22:13:40Z|" DAY "23:14:05+01:00|" DAY "17:14:30.5-05:00"

static const struct bpmn_event names[] = {
    {BPMN_MESSAGES, "order", true},    {BPMN_MESSAGES, "reply", true},
    {BPMN_MESSAGES, "update", true},   {BPMN_SIGNALS, "alarm", true},
    {BPMN_SIGNALS, "done", true},      {BPMN_ERRORS, "", true},
    {BPMN_ERRORS, "LOST", true},       {BPMN_ERRORS, "FRAUD", true},
    {BPMN_ESCALATIONS, "", true},      {BPMN_ESCALATIONS, "LATE", true},
    {BPMN_ESCALATIONS, "HEAVY", true}, {BPMN_TIMERS, "", true},
    {BPMN_TIMERS, "", true}};

enum { ORDER = 0, ALARM = 3, NAME_COUNT = sizeof names / sizeof names[0], ATTEMPTS = 32 };

static const char *const words[] = {"timer", "message", "signal", "error", "escalation"};

void bpmn_pick(struct bpmn_draw *m, const char *before, const char *choices, const char *after) {
    text_view word = swarm_word(m->w, choices);
    text_format(m->xml, "%s%.*s%s", before, TEXT_ARG(word), after);
}

static bool fits(const struct bpmn_draw *m, uint32_t name, enum bpmn_position position) {
    enum bpmn_feature kind = names[name].kind;
    if (position == BPMN_AT_START) {
        return bpmn_has(m, kind) && (name == ORDER || name == ALARM || kind == BPMN_TIMERS);
    }
    return bpmn_has(m, kind) && (name != ORDER || m->orders_left > 0) &&
           (position != BPMN_IN_FLOW || kind < BPMN_ERRORS);
}

struct bpmn_event bpmn_draw_event(struct bpmn_draw *m, enum bpmn_position position,
                                  uint32_t *taken) {
    struct bpmn_event event = names[NAME_COUNT - 1];
    bool competes = *taken != 0 && swarm_chance(m->w, 50); /* with the last one, if it can */
    for (uint32_t i = 0; i < ATTEMPTS; i++) {
        uint32_t name = swarm_below(m->w, NAME_COUNT);
        /* An event sub-process and a boundary event of its scope may catch the same code. */
        bool is_apart = position == BPMN_IN_SUBPROCESS && names[name].kind >= BPMN_ERRORS;
        uint32_t bit = 1U << (is_apart ? name + NAME_COUNT : name);
        bool is_wanted = !competes || i >= ATTEMPTS / 2 || names[name].kind == m->last_kind;
        if (is_wanted && fits(m, name, position) && (*taken & bit) == 0) {
            *taken |= bit;
            m->orders_left -= name == ORDER && position != BPMN_AT_START;
            m->has_alarm |= name == ALARM;
            event = names[name];
            break;
        }
    }
    if (event.kind != BPMN_ERRORS &&
        (position == BPMN_AT_BOUNDARY || position == BPMN_IN_SUBPROCESS)) {
        event.interrupts = swarm_chance(m->w, 50);
    }
    m->last_kind = event.kind;
    return event;
}

/* An endless cycle is slow, because an instance may stay for minutes. */
static void write_cycle(struct bpmn_draw *m, bool starts_process) {
    uint32_t form = swarm_below(m->w, 8);
    bool is_endless = form < (starts_process ? 4U : 2U);
    text_add(m->xml, "<timeCycle>");
    if (form == 0) {
        bpmn_pick(m, "*/", "15|20|30", " * * * * *");
    } else {
        bpmn_pick(m, "R", is_endless ? "" : "1|2|3|5", "/");
        if (swarm_chance(m->w, 50)) {
            bpmn_pick(m, "", DATES, "/");
        }
        bpmn_pick(m, "", is_endless ? "PT11S|PT20S|PT1M" : "PT1S|PT2S|PT7S", "");
    }
    text_add(m->xml, "</timeCycle>");
}

static void write_timer(struct bpmn_draw *m, bool may_repeat, bool starts_process) {
    text_add(m->xml, "<timerEventDefinition>");
    if (may_repeat && swarm_chance(m->w, 70)) {
        write_cycle(m, starts_process);
    } else if (swarm_chance(m->w, starts_process ? 80 : 15)) {
        bpmn_pick(m, "<timeDate>", DATES, "</timeDate>");
    } else if (!starts_process && swarm_chance(m->w, 10)) {
        bpmn_pick(m, "<timeDuration>", "=delay|=delay|PT1H|" BPMN_WEEK, "</timeDuration>");
    } else {
        bpmn_pick(m, "<timeDuration>", DURATIONS, "</timeDuration>");
    }
    text_add(m->xml, "</timerEventDefinition>");
}

void bpmn_write_event(struct bpmn_draw *m, struct bpmn_event event, enum bpmn_position position) {
    const char *word = words[event.kind];
    if (event.kind == BPMN_TIMERS) {
        write_timer(m, position == BPMN_AT_START || !event.interrupts, position == BPMN_AT_START);
    } else if (*event.name == '\0') {
        text_format(m->xml, "<%sEventDefinition/>", word);
    } else {
        text_format(m->xml, "<%sEventDefinition %sRef=\"%s\"/>", word, word, event.name);
    }
}

void bpmn_write_compensation(struct bpmn_draw *m) {
    text_add(m->xml, "<compensateEventDefinition");
    if (m->compensable != 0 && swarm_chance(m->w, 30)) {
        text_format(m->xml, " activityRef=\"e%u\"", m->compensable);
    }
    text_add(m->xml, "/>");
}

void bpmn_write_throw(struct bpmn_draw *m, bool ends) {
    if (bpmn_uses(m, BPMN_COMPENSATION, 35)) {
        bpmn_write_extensions(m, "start|end", 1);
        bpmn_write_compensation(m);
    } else if (ends && bpmn_uses(m, BPMN_ERRORS, 40)) {
        bpmn_write_extensions(m, "start", 1);
        bpmn_pick(m, "<errorEventDefinition errorRef=\"", "LOST|FRAUD", "\"/>");
    } else if (bpmn_uses(m, BPMN_ESCALATIONS, 60)) {
        bpmn_write_extensions(m, "start|end", 1);
        bpmn_pick(m, "<escalationEventDefinition escalationRef=\"", "LATE|HEAVY", "\"/>");
    } else if (bpmn_uses(m, BPMN_SIGNALS, 40)) {
        bpmn_write_extensions(m, "start|end", 1);
        text_add(m->xml, "<signalEventDefinition signalRef=\"done\"/>");
    } else if (ends && swarm_chance(m->w, 40)) {
        bpmn_write_extensions(m, "start|end", 1);
        text_add(m->xml, "<terminateEventDefinition/>");
    } else if (swarm_chance(m->w, 20)) {
        text_add(m->xml, "<extensionElements><zeebe:taskDefinition type=\"mail\"/>"
                         "</extensionElements><messageEventDefinition/>");
    }
}

static void write_message(struct bpmn_draw *m, const char *name) {
    text_format(m->xml, "<message id=\"%s\" name=\"%s\"><extensionElements>", name, name);
    bpmn_pick(m, "<zeebe:subscription correlationKey='=", "key|key|key|ticket|ticket|\"start-0\"",
              "'/></extensionElements></message>\n");
}

void bpmn_write_names(struct bpmn_draw *m) {
    write_message(m, "receipt");
    for (const struct bpmn_event *each = names; each < names + NAME_COUNT; each++) {
        const char *word = words[each->kind], *name = each->name;
        if (each->kind == BPMN_MESSAGES) {
            write_message(m, name);
        } else if (each->kind == BPMN_SIGNALS) {
            text_format(m->xml, "<signal id=\"%s\" name=\"%s\"/>\n", name, name);
        } else if (*name != '\0') {
            text_format(m->xml, "<%s id=\"%s\" %sCode=\"%s\"/>\n", word, name, word, name);
        }
    }
}
