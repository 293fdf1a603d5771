/* See model_routes.h. Simple conditions are parsed here, independently of the engine's FEEL. */
#include "sim/run/cluster/model_routes.h"

#include "sim/judges/detail.h"

#include <stdio.h>
#include <stdlib.h>

#define CONDITION_BYTES 100

/* As in "=done" or "=done = false". `text` is a copy of `source`. */
static struct sim_judge_condition boolean_condition(struct wg_bytes source, const char *text) {
    char name[CONDITION_BYTES], value[6] = "";
    int start = 0, end = 0;
    int read = sscanf(text, "= %n%99[a-zA-Z0-9_] %n= %5[a-z] %n", &start, name, &end, value, &end);
    bool is_true = read == 1 || strcmp(value, "true") == 0;
    if (read < 1 || (uint32_t)end != source.len || name[0] <= '9' || strcmp(name, "true") == 0 ||
        strcmp(name, "false") == 0 || (!is_true && strcmp(value, "false") != 0)) {
        return (struct sim_judge_condition){.test = SIM_TEST_OTHER};
    }
    return (struct sim_judge_condition){read == 1 ? SIM_TEST_VARIABLE : SIM_TEST_BOOLEAN,
                                        wg_bytes_of(source.ptr + start, strlen(name)), is_true};
}

static struct sim_judge_condition condition_of(struct wg_bytes source) {
    static const char *const operators[] = {"=", "!=", "<", ">"};
    char text[CONDITION_BYTES], sign[3], digits[10];
    int name = 0, name_end = 0, end = 0;
    if (source.len == 0) {
        return (struct sim_judge_condition){.test = SIM_TEST_TRUE};
    }
    snprintf(text, sizeof text, "%.*s", (int)source.len, (const char *)source.ptr);
    if (strcmp(text, "=true") == 0 || strcmp(text, "=false") == 0) {
        return (struct sim_judge_condition){.test =
                                                text[1] == 't' ? SIM_TEST_TRUE : SIM_TEST_FALSE};
    }
    bool compares = sscanf(text, "= %n%*[a-zA-Z0-9_]%n %2[=!<>] %9[0-9] %n", &name, &name_end, sign,
                           digits, &end) == 2 &&
                    (uint32_t)end == source.len && text[name] > '9';
    for (uint32_t i = 0; compares && i < sizeof operators / sizeof operators[0]; i++) {
        if (strcmp(sign, operators[i]) == 0) {
            return (struct sim_judge_condition){
                (enum sim_judge_test)(SIM_TEST_EQUAL + i),
                wg_bytes_of(source.ptr + name, (size_t)(name_end - name)),
                strtol(digits, NULL, 10)};
        }
    }
    return boolean_condition(source, text);
}

static struct sim_judge_event event_of(const struct wg_model *model, uint32_t at) {
    static const enum sim_judge_trigger triggers[WG_ON_COUNT] = {
        [WG_ON_TIMER] = SIM_ON_TIMER, [WG_ON_MESSAGE] = SIM_ON_MESSAGE,
        [WG_ON_SIGNAL] = SIM_ON_SIGNAL, [WG_ON_ERROR] = SIM_ON_ERROR,
        [WG_ON_ESCALATION] = SIM_ON_ESCALATION};
    struct wg_model_element e = wg_model_at(model, at);
    return (struct sim_judge_event){
        .on = e.kind == WG_MODEL_TASK ? SIM_ON_NOTHING : triggers[wg_model_event_of(&e)],
        .name = wg_model_text(model, at),
        .throws = e.kind == WG_MODEL_THROW || e.kind == WG_MODEL_END,
        .starts = e.kind == WG_MODEL_START,
        .interrupts = (e.flags & WG_MODEL_NON_INTERRUPTING) == 0};
}

static enum sim_judge_exit exit_of(uint8_t kind) {
    return kind == WG_MODEL_EXCLUSIVE       ? SIM_LEFT_BY_FIRST
           : kind == WG_MODEL_INCLUSIVE     ? SIM_LEFT_BY_MATCHING
           : kind == WG_MODEL_EVENT_GATEWAY ? SIM_LEFT_BY_NONE
                                            : SIM_LEFT_BY_ALL;
}

/* As in "=[1, 2]". */
static int32_t read_literal(struct wg_bytes text, uint8_t *digits) {
    int32_t count = 0;
    if (text.len < 3 || memcmp(text.ptr, "=[", 2) != 0 || text.ptr[text.len - 1] != ']') {
        return -1;
    }
    for (uint32_t at = 2; at + 1 < text.len; at += 3) {
        bool is_item = text.ptr[at] >= '0' && text.ptr[at] <= '9' &&
                       (at + 2 == text.len || memcmp(text.ptr + at + 1, ", ", 2) == 0);
        if (!is_item || count == SIM_LITERAL_MAX) {
            return -1;
        }
        digits[count++] = text.ptr[at] - '0';
    }
    return count;
}

static struct sim_judge_loop loop_of(const struct wg_model *model, uint32_t at) {
    struct wg_bytes input = wg_model_property(model, at, WG_PROP_COLLECTION);
    struct wg_bytes until = wg_model_property(model, at, WG_PROP_CONDITION);
    struct sim_judge_loop loop = {
        .is_sequential = (wg_model_at(model, at).flags & WG_MODEL_SEQUENTIAL) != 0,
        .collection = wg_model_variable_in(input, false),
        .item = wg_model_property(model, at, WG_PROP_ITEM),
        .output = wg_model_property(model, at, WG_PROP_RESULT_VARIABLE),
        .result = wg_model_variable_in(wg_model_property(model, at, WG_PROP_RESULT), false),
        .has_condition = until.len > 0,
        .condition = condition_of(until)};
    loop.literal_count = read_literal(input, loop.literal);
    return loop;
}

/* As in `=["a", "b"]`, without escapes. */
static bool read_ids(struct wg_bytes text, uint64_t *ret_sum) {
    uint32_t start = 0, brackets = 0;
    for (uint32_t at = 1; at < text.len; at++) {
        uint8_t c = text.ptr[at];
        if (c == '"') {
            *ret_sum += start == 0 ? 0 : judge_text_hash(wg_bytes_of(text.ptr + start, at - start));
            start = start == 0 ? at + 1 : 0;
        } else if (start == 0 ? strchr("[], \n", c) == NULL : c == '\\') {
            return false;
        }
        brackets += start == 0 && c == '[';
    }
    return text.len == 0 || brackets == 1;
}

static void add_ad_hoc(const struct wg_model *model, uint32_t at, struct sim_judge_element *rows) {
    struct wg_model_element e = wg_model_at(model, at);
    struct sim_judge_ad_hoc *ad_hoc = &rows[at].ad_hoc;
    rows[at].role = SIM_AS_AD_HOC;
    rows[at].loop = loop_of(model, at);
    ad_hoc->has_job = wg_model_text(model, at).len > 0;
    ad_hoc->has_inner_instances = e.target != 0;
    ad_hoc->keeps_remaining = (e.flags & WG_MODEL_KEEPS_REMAINING) != 0;
    ad_hoc->has_literal =
        read_ids(wg_model_property(model, at, WG_PROP_COLLECTION), &ad_hoc->literal_ids);
    for (uint32_t i = at; (i = wg_model_next_activatable(model, at, i)) != 0;) {
        rows[i].next_activatable = ad_hoc->first_activatable;
        rows[i].is_activatable = true;
        ad_hoc->first_activatable = &rows[i];
    }
}

static void add_compensation(struct wg_model_element e, struct sim_judge_element *row,
                             struct sim_judge_element *rows) {
    row->compensation.is_handler = (e.flags & WG_MODEL_FOR_COMPENSATION) != 0;
    if (e.event == WG_ON_COMPENSATION && e.kind == WG_MODEL_BOUNDARY) {
        rows[e.source].compensation.handler = &rows[e.target];
    } else if (e.event == WG_ON_COMPENSATION && row->event.throws) {
        row->compensation.throws = true;
        row->compensation.activity = e.target != 0 ? &rows[e.target] : NULL;
    }
}

void sim_model_routes(const struct wg_model *model, struct sim_judge_element *rows) {
    for (uint32_t i = model->count; i-- > 1;) {
        struct wg_model_element e = wg_model_at(model, i);
        struct sim_judge_element *row = &rows[i];
        row->parent = &rows[e.scope];
        row->event = event_of(model, i);
        row->is_instant =
            e.kind == WG_MODEL_PASS || e.kind == WG_MODEL_SCRIPT || e.kind == WG_MODEL_DECISION;
        row->exit = exit_of(e.kind);
        row->first_out = &rows[e.first_out];
        row->out_count = e.out_count;
        if ((e.flags & WG_MODEL_ATTACHED) != 0) {
            row->holder = &rows[e.source];
            row->next_event = row->holder->first_event;
            rows[e.source].first_event = row;
        }
        add_compensation(e, row, rows);
        if (e.kind == WG_MODEL_MULTI) {
            row->loop = loop_of(model, i);
        } else if (e.kind == WG_MODEL_AD_HOC) {
            add_ad_hoc(model, i, rows);
        } else if (e.kind == WG_MODEL_AD_HOC_INNER) {
            row->role = SIM_AS_INNER_INSTANCE;
        } else if (e.kind == WG_MODEL_EVENT_SUBPROCESS) {
            row->role = SIM_AS_EVENT_SUBPROCESS;
        } else if (e.kind == WG_MODEL_FLOW) {
            row->source = &rows[e.source];
            row->condition = (e.flags & WG_MODEL_DEFAULT) != 0
                                 ? (struct sim_judge_condition){.test = SIM_TEST_DEFAULT}
                                 : condition_of(wg_model_property(model, i, WG_PROP_CONDITION));
        }
    }
}
