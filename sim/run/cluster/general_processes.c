/* See general_processes.h. */
#include "sim/run/cluster/general_processes.h"

#include "sim/run/cluster/model_routes.h"
#include "waggle/codec/process_model.h"

#include <stdlib.h>

#define DEFAULT_RETRIES 3

static struct wg_bytes trimmed(struct wg_bytes text) {
    while (text.len > 0 && text.ptr[0] <= ' ') {
        text = wg_bytes_of(text.ptr + 1, text.len - 1);
    }
    while (text.len > 0 && text.ptr[text.len - 1] <= ' ') {
        text.len--;
    }
    return text;
}

static void add_mappings(const struct wg_model *model, uint32_t at, bool output,
                         struct sim_judge_element *row) {
    enum wg_model_property sources = output ? WG_PROP_OUTPUT_SOURCE : WG_PROP_INPUT_SOURCE;
    enum wg_model_property targets = output ? WG_PROP_OUTPUT_TARGET : WG_PROP_INPUT_TARGET;
    uint32_t first = row->mapping_count;
    struct wg_bytes target;
    struct wg_model_values all_sources = wg_model_values_of(model, at, sources);
    struct wg_model_values all_targets = wg_model_values_of(model, at, targets);
    for (uint32_t i = 0; (target = wg_model_next_value(&all_targets)).len > 0; i++) {
        const uint8_t *dot = memchr(target.ptr, '.', target.len);
        struct wg_bytes copies = wg_model_variable_in(wg_model_next_value(&all_sources), false);
        target.len = dot == NULL ? target.len : (uint32_t)(dot - target.ptr);
        copies.len = dot == NULL ? copies.len : 0;
        row->mappings = sim_must_realloc(row->mappings, (first + i + 1) * sizeof *row->mappings);
        row->mappings[row->mapping_count++] =
            (struct sim_judge_mapping){output, dot != NULL, trimmed(target), copies};
    }
    for (uint32_t i = first; i < row->mapping_count; i++) {
        struct sim_judge_mapping *one = &row->mappings[i];
        for (uint32_t j = first; j < row->mapping_count; j++) {
            target = row->mappings[j].target;
            if (i != j &&
                (wg_bytes_equal(target, one->copies) || wg_bytes_equal(target, one->target))) {
                one->copies.len = 0;
            }
        }
    }
}

/* Whether records spell a literal as the model does. The engine trims the items of a list, drops an
 * empty last one, and converts a number to a 32-bit integer. */
static bool is_verbatim(struct wg_bytes text, enum wg_model_property name) {
    bool is_number = name == WG_PROP_RETRIES || name == WG_PROP_PRIORITY;
    if (text.len == 0 || text.ptr[text.len - 1] == ',' ||
        (is_number && (text.len > 9 || (text.len > 1 && text.ptr[0] == '0')))) {
        return false;
    }
    for (uint32_t i = 0; i < text.len; i++) {
        if (is_number ? text.ptr[i] < '0' || text.ptr[i] > '9' : text.ptr[i] <= ' ') {
            return false;
        }
    }
    return true;
}

static struct sim_judge_text simple_text(struct wg_bytes text, enum wg_model_property name) {
    if (wg_model_is_expression(text)) {
        return (struct sim_judge_text){.variable = wg_model_variable_in(text, false)};
    }
    return (struct sim_judge_text){.literal = is_verbatim(text, name) ? text : wg_bytes_str("")};
}

static struct sim_judge_text text_of_property(const struct wg_model *model, uint32_t at,
                                              enum wg_model_property name) {
    return simple_text(wg_model_property(model, at, name), name);
}

static int64_t retries_of(struct wg_bytes text) {
    int64_t retries = 0;
    if (!is_verbatim(text, WG_PROP_RETRIES)) {
        return text.len == 0 ? DEFAULT_RETRIES : -1;
    }
    for (uint32_t i = 0; i < text.len; i++) {
        retries = 10 * retries + (text.ptr[i] - '0');
    }
    return retries;
}

static void add_listeners(const struct wg_model *model, uint32_t at,
                          struct sim_judge_element *row) {
    static const enum wg_listener_event events[SIM_AT_COUNT] = {
        WG_AT_NOTHING,  WG_AT_START,     WG_AT_END,      WG_AT_BEFORE_ALL, WG_AT_CANCEL,
        WG_AT_CREATING, WG_AT_ASSIGNING, WG_AT_UPDATING, WG_AT_COMPLETING, WG_AT_CANCELING};
    struct wg_model_listener listener;
    for (uint32_t moment = SIM_AT_START; moment < SIM_AT_COUNT; moment++) {
        while (wg_model_listener(model, at, events[moment], row->listeners_at[moment], &listener)) {
            row->listeners = sim_must_realloc(row->listeners,
                                              (row->listener_count + 1) * sizeof *row->listeners);
            row->listeners[row->listener_count++] = (struct sim_judge_listener){
                simple_text(listener.type, WG_PROP_NAME), retries_of(listener.retries)};
            row->listeners_at[moment]++;
        }
    }
}

static struct sim_judge_properties properties_of(const struct wg_model *model, uint32_t at) {
    struct sim_judge_properties p = {
        .name = text_of_property(model, at, WG_PROP_NAME),
        .retries = text_of_property(model, at, WG_PROP_RETRIES),
        .assignee = text_of_property(model, at, WG_PROP_ASSIGNEE),
        .groups = text_of_property(model, at, WG_PROP_CANDIDATE_GROUPS),
        .users = text_of_property(model, at, WG_PROP_CANDIDATE_USERS),
        .priority = text_of_property(model, at, WG_PROP_PRIORITY),
        .correlation_key = text_of_property(model, at, WG_PROP_CORRELATION_KEY)};
    struct wg_bytes name;
    struct wg_model_values keys = wg_model_values_of(model, at, WG_PROP_HEADER_KEY);
    struct wg_model_values values = wg_model_values_of(model, at, WG_PROP_HEADER_VALUE);
    for (uint32_t i = 0; (name = wg_model_next_value(&keys)).len > 0; i++) {
        p.headers = sim_must_realloc(p.headers, (i + 1) * sizeof *p.headers);
        p.headers[p.header_count++] = (struct sim_judge_header){name, wg_model_next_value(&values)};
    }
    return p;
}

static void add_elements(const struct wg_model *model, struct sim_judge_element *rows) {
    for (uint32_t i = 0; i < model->count; i++) {
        struct wg_model_element e = wg_model_at(model, i);
        struct sim_judge_element *row = &rows[i];
        row->process = wg_model_id(model, 0);
        row->id = wg_model_id(model, i);
        row->type = (uint32_t)e.kind << 8 | (uint32_t)e.guise << 4 | e.event;
        row->body = e.kind == WG_MODEL_MULTI;
        row->entry = e.in_count == 0 || (e.flags & WG_MODEL_ATTACHED) ? SIM_ENTERED_BY_EVENT
                     : !wg_model_is_join(&e)                          ? SIM_ENTERED_BY_ONE
                     : e.kind == WG_MODEL_INCLUSIVE                   ? SIM_ENTERED_BY_SOME
                                                                      : SIM_ENTERED_BY_ALL;
        row->interrupts = e.event == WG_ON_TERMINATE ||
                          (e.kind == WG_MODEL_EVENT_SUBPROCESS &&
                           (wg_model_at(model, e.target).flags & WG_MODEL_NON_INTERRUPTING) == 0);
        row->properties = properties_of(model, i);
        add_listeners(model, i, row);
        row->calls = e.kind == WG_MODEL_CALL;
        row->keeps_parent = row->calls && (e.flags & WG_MODEL_KEEPS_PARENT) != 0;
        row->keeps_child = row->calls && (e.flags & WG_MODEL_KEEPS_CHILD) != 0;
        if (wg_model_leads_on(&e)) {
            row->leads_to = &rows[e.target];
            row->next_in = rows[e.target].first_in;
            rows[e.target].first_in = row;
        }
        if ((e.flags & WG_MODEL_ATTACHED) == 0) {
            add_mappings(model, i, false, row);
        }
        add_mappings(model, i, true, row);
    }
}

static bool sends_changes(const struct sim_process *process) {
    bool any = false;
    for (uint32_t i = 0; i < process->command_count; i++) {
        any |= process->commands[i].value_type == WG_VT_PROCESS_INSTANCE_MIGRATION ||
               process->commands[i].value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION;
    }
    return any;
}

static void committed(void *ctx, wg_partition_id partition, const struct wg_record *event) {
    struct sim_cluster *c = ctx;
    sim_workload_committed(c->workload, partition, event, c->now);
}

static struct wg_model model_of(const struct sim_process *process) {
    return process->general ? wg_model_on(wg_bytes_of(process->form, process->form_len))
                            : (struct wg_model){0};
}

void sim_general_setup(struct sim_cluster *c, struct sim_judge_setup *setup) {
    for (uint32_t i = 0; i < c->scenario->process_count; i++) {
        setup->element_count += model_of(&c->scenario->processes[i]).count;
    }
    if (setup->element_count == 0) {
        return;
    }
    setup->elements = sim_must_zeros(setup->element_count * sizeof *setup->elements);
    for (uint32_t i = 0, at = 0; i < c->scenario->process_count; i++) {
        struct wg_model model = model_of(&c->scenario->processes[i]);
        add_elements(&model, setup->elements + at);
        sim_model_routes(&model, setup->elements + at);
        at += model.count;
    }
    for (uint32_t i = 0; i < c->scenario->workload_count; i++) {
        const struct sim_workload_options *load = &c->scenario->workloads[i];
        setup->changes_instances |=
            load->migration_per_million > 0 || load->modification_per_million > 0;
    }
    for (uint32_t i = 0; i < c->scenario->process_count; i++) {
        setup->changes_instances |= sends_changes(&c->scenario->processes[i]);
    }
    setup->only_one_task = false;
    setup->committed = committed;
    setup->committed_ctx = c;
}

void sim_general_setup_done(struct sim_judge_setup *setup) {
    for (uint32_t i = 0; i < setup->element_count; i++) {
        free(setup->elements[i].mappings);
        free(setup->elements[i].listeners);
        free(setup->elements[i].properties.headers);
    }
    free(setup->elements);
}

void sim_general_advance_clocks(void *ctx, int64_t wall_ms) {
    struct sim_cluster *c = ctx;
    int64_t leap = 0;
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        int64_t behind = wall_ms - sim_broker_wall_ms(c->brokers[id]);
        leap = behind > leap ? behind : leap;
    }
    c->skipped += leap * WG_MS;
    for (wg_node_id id = 0; id < c->broker_count && leap > 0; id++) {
        c->brokers[id]->clock.stuck += leap * WG_MS;
        c->brokers[id]->altered = true;
        sim_broker_tell_clock(c->brokers[id]);
    }
}
