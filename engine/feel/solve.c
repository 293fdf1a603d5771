/* Meets goals one after the other, in a few attempts each. An attempt that misses its goal, or
 * spoils an earlier one, is taken back. Only a goal that mentions a changed variable can be
 * spoilt. */
#include "feel/solver.h"

#include "feel/calendar.h"
#include "waggle/base/hash.h"

enum { ATTEMPTS = 32, STEPS_PER_GOAL = 300 * 1000, MOST_ITEMS = 2000 };

struct parsed_goal {
    struct feel_place at;
    uint64_t names; /* feel_name_bit of each name in it */
};

uint64_t feel_name_bit(struct wg_bytes name) {
    return UINT64_C(1) << (wg_hash_bytes(name.ptr, name.len, 0) >> 58);
}

static uint64_t names_in(const struct feel_node *node) {
    uint64_t names = node->form == FORM_NAME ? feel_name_bit(node->name) : 0;
    for (const struct feel_node *child = node->first; child != NULL; child = child->next) {
        names |= names_in(child);
    }
    return names;
}

uint32_t feel_choose(struct feel_solver *s, uint32_t count) {
    s->choices++;
    return s->attempt == 0
               ? 0
               : (uint32_t)(wg_hash_bytes(&s->choices, sizeof s->choices, 0) >> 32) % count;
}

struct feel_value feel_repeated(struct feel_solver *s, struct feel_value item, int64_t count) {
    struct feel_value list = feel_empty(FEEL_LIST);
    for (int64_t i = 0; i < count && count <= MOST_ITEMS; i++) {
        feel_push(s->run.feel, &list, item);
    }
    return list;
}

/* `text` with a dash and a number. */
static struct feel_value numbered(struct wg_feel *feel, struct wg_bytes text, uint64_t number) {
    struct feel_buffer out = {.feel = feel};
    feel_append(&out, text);
    feel_append_character(&out, '-');
    feel_append(&out, feel_string(feel, feel_int((int64_t)number)));
    return feel_text_of(&out);
}

struct feel_value feel_example(struct feel_solver *s, char type) {
    struct wg_feel *feel = s->run.feel;
    struct feel_value second = feel_temporal(FEEL_DURATION, FEEL_SECOND);
    struct feel_value list = feel_empty(FEEL_LIST);
    switch (type) {
    case 'b':
        return feel_boolean(true);
    case 'n':
    case '#':
        return feel_int(1);
    case 'c':
        return feel_empty(FEEL_CONTEXT);
    case 'u':
        return second;
    case 't':
        return feel_temporal(FEEL_TIME, 12 * FEEL_HOUR);
    case 'd':
        return feel_temporal(FEEL_DATE, feel_utc(s->run.scope->now_ms).ticks);
    case 'm':
        return feel_later(feel_utc(s->run.scope->now_ms), second);
    case 'l':
        for (uint64_t i = 1; i <= FEEL_NEW_ITEMS; i++) {
            feel_push(feel, &list, numbered(feel, feel_example(s, 's').text, i));
        }
        return list;
    default:
        return numbered(feel, wg_bytes_str("value"), s->problem->serial);
    }
}

static bool is_met(struct feel_solver *s, const struct wg_feel_goal *goal, struct feel_place at) {
    s->run.draws = 0; /* as in an evaluation of its own */
    struct feel_value value = feel_value_at(s, at);
    struct wg_feel_result result;
    if (goal->want == WG_FEEL_BOOLEAN) {
        return feel_is(value, goal->truth);
    }
    return value.kind != FEEL_NULL && feel_suits(&s->run, value, goal->want, &result);
}

static void pursue(struct feel_solver *s, const struct wg_feel_goal *goal, struct feel_place at) {
    static const char types[] = {
        [WG_FEEL_ANY] = 's',   [WG_FEEL_BOOLEAN] = 'b',  [WG_FEEL_NUMBER] = 'n',
        [WG_FEEL_TEXT] = 's',  [WG_FEEL_KEY] = 's',      [WG_FEEL_LIST] = 'l',
        [WG_FEEL_TEXTS] = 'l', [WG_FEEL_DURATION] = 'u', [WG_FEEL_DATE_TIME] = 'm',
        [WG_FEEL_CYCLE] = 's'};
    if (is_met(s, goal, at)) {
        return;
    }
    struct feel_value aim = feel_example(s, types[goal->want]);
    if (goal->want == WG_FEEL_BOOLEAN) {
        aim.truth = goal->truth;
    } else if (goal->want == WG_FEEL_CYCLE) {
        aim = feel_text(wg_bytes_str("R1/PT1S"));
    } else if (feel_is_temporal(aim) && !feel_is_temporal(feel_guess(s, at, feel_null()))) {
        aim = feel_text(feel_stored_text(s->run.feel, aim));
    }
    /* A text that is no timer, or a list with other items, is of the right kind already. */
    bool exact = goal->want == WG_FEEL_BOOLEAN || goal->want == WG_FEEL_TEXTS ||
                 feel_value_at(s, at).kind == aim.kind;
    feel_steer(s, at, aim, goal->want == WG_FEEL_ANY ? FIT_ANY : exact ? FIT_EXACT : FIT_KIND);
}

static bool attempt(struct feel_solver *s, const struct parsed_goal *parsed, uint32_t index) {
    const struct wg_feel_goal *goals = s->problem->goals;
    if (is_met(s, &goals[index], parsed[index].at)) {
        return true;
    }
    s->changed = 0;
    pursue(s, &goals[index], parsed[index].at);
    if (!is_met(s, &goals[index], parsed[index].at)) {
        return false;
    }
    for (uint32_t i = 0; i < index; i++) {
        if (goals[i].met && (parsed[i].names & s->changed) != 0) {
            pursue(s, &goals[i], parsed[i].at);
        }
    }
    for (uint32_t i = 0; i <= index; i++) {
        if ((goals[i].met || i == index) && (parsed[i].names & s->changed) != 0 &&
            !is_met(s, &goals[i], parsed[i].at)) {
            return false;
        }
    }
    return true;
}

static bool meet(struct feel_solver *s, const struct parsed_goal *parsed, uint32_t index) {
    struct wg_feel *feel = s->run.feel;
    feel->steps = WG_FEEL_MAX_STEPS - STEPS_PER_GOAL;
    for (s->attempt = 0; s->attempt < ATTEMPTS; s->attempt++) {
        const struct feel_binding *variables = s->run.variables;
        struct feel_mark mark = feel_mark(feel);
        uint64_t choices = s->choices;
        if (attempt(s, parsed, index) && !feel->failed) {
            return true;
        }
        bool hopeless = feel->failed || s->choices == choices;
        s->run.variables = variables;
        feel_rewind(feel, mark);
        if (hopeless) {
            break;
        }
    }
    return false;
}

bool wg_feel_solve(struct wg_feel *feel, const struct wg_feel_problem *problem,
                   const struct wg_feel_scope *scope, struct wg_bytes *ret_document) {
    struct feel_solver s = {.run = {.feel = feel, .scope = scope, .tentative = true},
                            .problem = problem};
    feel_begin(feel);
    struct parsed_goal *parsed = feel_alloc(feel, problem->goal_count * sizeof *parsed);
    for (uint32_t i = 0; i < problem->goal_count && !feel->failed; i++) {
        const struct feel_node *root = feel_parse(feel, problem->goals[i].text);
        parsed[i] = (struct parsed_goal){{root, NULL}, root != NULL ? names_in(root) : 0};
    }
    for (uint32_t i = 0; i < problem->goal_count; i++) {
        problem->goals[i].met = !feel->failed && meet(&s, parsed, i);
    }
    feel->steps = 0;
    struct feel_value document = feel_empty(FEEL_CONTEXT);
    for (const struct feel_binding *b = s.run.variables; b != NULL; b = b->outer) {
        if (b->chosen && feel_entry(feel, document, b->name) == NULL) {
            feel_add(feel, &document, b->name, b->value);
        }
    }
    *ret_document = feel_encode(feel, document);
    return !feel->failed;
}
