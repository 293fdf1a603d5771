/* Checker sequence-flows: the rule at the end says what it demands.
 *
 * Sound: an element's flows are taken right after its ELEMENT_COMPLETED, in the same batch.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 100 bytes per open element instance, 40 per variable. */
#include "sim/base/memory.h"
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/scope_values.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

#include <stdlib.h>

struct sequence_flows {
    struct judge_scopes scopes;
    bool *due; /* by the place among an element's flows; see struct choice */
};

struct row {
    struct judge_valued_scope at;
    uint32_t jobs_done; /* of a gateway: its start listeners, since its last own incident */
};

/* The flows that an element must take. */
struct choice {
    const struct judge_record *cause; /* NULL = none is being checked */
    const struct sim_judge_element *element;
    enum judge_outcome outcome; /* JUDGE_YES: it takes those in `due`; JUDGE_FAILS: an incident */
    bool has_no_flow;           /* it fails because no condition holds */
    uint32_t count;
    uint32_t tested; /* flows whose entry in `due` is set */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct judge_scopes *scopes;
    bool *due;
    const struct judge_record *record;
    struct choice choice;
};

static void demand(const struct seen *s, const struct judge_record *record, bool holds,
                   const char *reason, const char *what) {
    judge_weigh(s->b, RULE_SEQUENCE_FLOWS);
    if (!holds) {
        judge_violate(s->b, RULE_SEQUENCE_FLOWS, judge_reason(reason, record), SIM_BLAME_ENGINE,
                      s->p, -1, "record %lld %s (key %lld)", (long long)record->position, what,
                      (long long)record->key);
    }
}

/* The default flow is the last one. `ret_due` may be NULL. */
static struct choice choose(const struct seen *s, const struct judge_scope *row, bool *ret_due) {
    const struct sim_judge_element *e = row->element;
    struct choice choice = {.cause = s->record, .element = e, .outcome = JUDGE_YES};
    for (uint32_t i = 0; i < e->out_count && e->exit != SIM_LEFT_BY_NONE; i++) {
        const struct sim_judge_condition *condition = &e->first_out[i].condition;
        if (choice.count > 0 &&
            (e->exit == SIM_LEFT_BY_FIRST || condition->test == SIM_TEST_DEFAULT)) {
            break;
        }
        enum judge_outcome outcome = judge_condition_outcome(
            condition, judge_value_visible(s->scopes, row->key, condition->variable));
        if (outcome == JUDGE_UNKNOWN) {
            judge_excuse(s->b, RULE_SEQUENCE_FLOWS, "the checker cannot evaluate a condition");
        }
        if (outcome >= JUDGE_FAILS) {
            return (struct choice){.outcome = outcome};
        }
        if (ret_due != NULL) {
            ret_due[choice.tested++] = outcome == JUDGE_YES;
        }
        choice.count += outcome == JUDGE_YES;
    }
    bool is_stuck = choice.count == 0 && e->out_count > 0 && e->exit != SIM_LEFT_BY_NONE;
    return is_stuck ? (struct choice){.outcome = JUDGE_FAILS, .has_no_flow = true} : choice;
}

static void settle(struct seen *s) {
    if (s->choice.cause != NULL) {
        demand(s, s->choice.cause, s->choice.count == 0, "flow-not-taken",
               "completes an element without taking all flows that it must take");
    }
    s->choice.cause = NULL;
}

static void flow_taken(struct seen *s) {
    const struct sim_judge_element *flow = judge_element_of(s->b, s->scopes, s->record);
    if (s->choice.cause == NULL) {
        return;
    }
    bool is_due = flow->source == s->choice.element &&
                  flow - flow->source->first_out < s->choice.tested &&
                  s->due[flow - flow->source->first_out];
    demand(s, s->record, is_due, "wrong-flow", "takes a sequence flow that must not be taken");
    if (is_due) {
        s->due[flow - flow->source->first_out] = false;
        s->choice.count--;
    }
}

static void element_event(struct seen *s) {
    uint8_t intent = s->record->intent;
    if (intent == WG_PI_SEQUENCE_FLOW_TAKEN) {
        flow_taken(s);
        return;
    }
    settle(s);
    if (intent == WG_PI_ELEMENT_ACTIVATING) {
        judge_scope_begin(s->b, s->scopes, s->record, sizeof(struct row));
    }
    struct judge_scope *row = judge_scope_find(s->scopes, s->record->key);
    if (row == NULL || (intent != WG_PI_ELEMENT_COMPLETED && intent != WG_PI_ELEMENT_TERMINATED)) {
        return;
    }
    if (intent == WG_PI_ELEMENT_COMPLETED && row->element->parent != NULL) {
        s->choice = choose(s, row, s->due);
        demand(s, s->record, s->choice.outcome != JUDGE_FAILS, "gateway-without-incident",
               "completes a gateway although a condition fails or none holds");
    }
    judge_valued_scope_drop(s->scopes, s->record->key);
}

static struct row *holder_of(const struct seen *s) {
    return judge_scope_find(s->scopes, judge_key_in(s->record->value, "elementInstanceKey"));
}

/* Until the listeners of a gateway have run, an incident is theirs. */
static void incident_created(const struct seen *s) {
    struct row *row = s->record->job > 0 ? NULL : holder_of(s);
    if (row == NULL) {
        return;
    }
    const struct sim_judge_element *e = row->at.scope.element;
    bool has_listened = row->jobs_done >= e->listeners_at[SIM_AT_START];
    row->jobs_done = 0;
    if (has_listened && (e->exit == SIM_LEFT_BY_FIRST || e->exit == SIM_LEFT_BY_MATCHING)) {
        struct choice choice = choose(s, &row->at.scope, NULL);
        struct wg_bytes type = {NULL, 0};
        judge_map_text(s->record->value, "errorType", &type);
        bool names_condition = type.len == 15 && memcmp(type.ptr, "CONDITION_ERROR", 15) == 0;
        demand(s, s->record, choice.outcome != JUDGE_YES, "incident-without-cause",
               "raises an incident at a gateway that has a flow to take");
        demand(s, s->record, choice.outcome != JUDGE_FAILS || names_condition == choice.has_no_flow,
               "wrong-incident-type", "raises an incident whose type does not match its cause");
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct sequence_flows *own = judge_state(b, RULE_SEQUENCE_FLOWS, p - 1);
    if (own->due == NULL) {
        own->due = sim_must_alloc(b->setup->element_count + (size_t)1);
    }
    struct seen s = {.b = b, .p = p, .scopes = &own->scopes, .due = own->due};
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = s.record = &entry->records[i];
        if (judge_follow_migration(b, s.scopes, record)) {
            continue;
        }
        uint8_t type = record->record_type == WG_EVENT ? record->value_type : (uint8_t)WG_VT_NULL;
        if (type == WG_VT_PROCESS_INSTANCE) {
            element_event(&s);
        } else if (type == WG_VT_VARIABLE) {
            judge_value_set(s.scopes, record, sizeof(struct row));
        } else if (type == WG_VT_INCIDENT && record->intent == WG_INCIDENT_CREATED) {
            incident_created(&s);
        } else if (type == WG_VT_JOB && record->intent == WG_JOB_COMPLETED && b->has_listeners &&
                   holder_of(&s) != NULL) {
            holder_of(&s)->jobs_done++;
        }
    }
    settle(&s);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

static void release(void *state) {
    struct sequence_flows *own = state;
    judge_valued_scopes_free(&own->scopes);
    free(own->due);
}

const struct judge_rule judge_sequence_flows_rule = {
    .id = "sequence-flows",
    .demand = "An exclusive gateway takes the first flow whose condition holds, and an inclusive "
              "gateway takes all of them. Either takes its default flow only if there is no other, "
              "and has an incident if, and only if, a condition fails or no flow remains. Other "
              "elements take each of their outgoing flows once.",
    .scope = "General BPMN processes. The checker evaluates `true`, `false`, a boolean variable "
             "alone or compared by `=`, and comparisons of a variable with an integer by `=`, "
             "`!=`, `<` or `>`.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct sequence_flows),
    .release = release,
    .on = {.entry = on_entry},
};
