/* Requests for templates and for policies of retention. Of a policy only the age at which it
 * deletes has an effect. */
#include "exporters/common/dates.h"
#include "sim/services/search/engine.h"

#define ILLEGAL "illegal_argument_exception"

bool search_acknowledge(struct search_call *call) {
    bool is_late = sim_service_suffers(call->engine->service, SIM_TROUBLE_NOT_ACKNOWLEDGED);
    text_add(&call->engine->out, is_late ? "{\"acknowledged\":false}" : "{\"acknowledged\":true}");
    return true;
}

static bool is_sound_template(struct search_call *call) {
    if (call->variant == SEARCH_TEMPLATE && scan_get(call->body, "index_patterns").len == 0) {
        return search_refuse(&call->refusal, 400, ILLEGAL, "[index_patterns] are missing");
    }
    for (struct scan part = scan_items(scan_get(call->body, "composed_of")); scan_next(&part);) {
        if (search_entry_named(call->engine, SEARCH_COMPONENT, scan_text(part.value)) == NULL) {
            return search_refuse(&call->refusal, 400, "invalid_index_template_exception",
                                 "there is no component template [%.*s]",
                                 TEXT_ARG(scan_text(part.value)));
        }
    }
    struct search_mapping *mapping =
        search_mapping_new(scan_path(call->body, text_of("template.mappings")), &call->refusal);
    bool is_sound = mapping != NULL;
    search_mapping_free(mapping);
    return is_sound;
}

static text_view deleting_state(text_view states) {
    for (struct scan state = scan_items(states); scan_next(&state);) {
        for (struct scan action = scan_items(scan_get(state.value, "actions"));
             scan_next(&action);) {
            if (scan_get(action.value, "delete").len > 0) {
                return scan_get(state.value, "name");
            }
        }
    }
    return TEXT_NONE;
}

static text_view age_of_deletion(text_view body) {
    text_view states = scan_path(body, text_of("policy.states")), last = deleting_state(states);
    for (struct scan state = scan_items(states); scan_next(&state);) {
        for (struct scan way = scan_items(scan_get(state.value, "transitions")); scan_next(&way);) {
            if (text_equal(scan_get(way.value, "state_name"), last)) {
                return scan_path(way.value, text_of("conditions.min_index_age"));
            }
        }
    }
    return scan_path(body, text_of("policy.phases.delete.min_age"));
}

static bool add_entry(struct search_call *call, struct search_entry *old) {
    struct search_engine *engine = call->engine;
    bool is_template = call->variant <= SEARCH_TEMPLATE;
    text_view age = is_template ? TEXT_NONE : scan_text(age_of_deletion(call->body));
    int64_t age_ms = -1;
    if (call->body.len == 0 || (age.len > 0 && !date_parse_age(age, &age_ms))) {
        return search_refuse(&call->refusal, 400, ILLEGAL,
                             "the body is missing, or its age is none");
    }
    if (is_template && !is_sound_template(call)) {
        return false;
    }
    struct search_entry *entry = sim_must_alloc(sizeof *entry);
    *entry = (struct search_entry){.older = engine->entries,
                                   .kind = (enum search_entry_kind)call->variant,
                                   .age_ms = age_ms,
                                   .from = engine->now,
                                   .until = WG_TIME_NEVER};
    text_put(&entry->name, call->names[0]);
    text_put(&entry->body, call->body);
    engine->entries = entry;
    if (old != NULL) {
        old->until = engine->now;
        entry->seq_no = old->seq_no + 1;
    }
    return true;
}

static struct search_entry *entry_of(const struct search_call *call) {
    return search_entry_named(call->engine, (enum search_entry_kind)call->variant, call->names[0]);
}

static bool refuse_missing(struct search_call *call) {
    return search_refuse(&call->refusal, 404, "resource_not_found_exception", "there is no [%.*s]",
                         TEXT_ARG(call->names[0]));
}

bool search_serve_put_entry(struct search_call *call) {
    struct search_entry *old = entry_of(call);
    if (call->variant <= SEARCH_TEMPLATE &&
        sim_service_suffers(call->engine->service, SIM_TROUBLE_TEMPLATE_REFUSED)) {
        return search_refuse(&call->refusal, 400, ILLEGAL,
                             "the template [%.*s] conflicts with another",
                             TEXT_ARG(call->names[0]));
    }
    if (old != NULL && text_is(search_parameter(call, "create"), "true")) {
        return search_refuse(&call->refusal, 400, ILLEGAL, "[%.*s] already exists",
                             TEXT_ARG(old->name));
    }
    if (old != NULL && old->kind == SEARCH_ISM_POLICY &&
        scan_int_or(search_parameter(call, "if_seq_no"), -1) != old->seq_no) {
        return search_refuse(&call->refusal, 409, "version_conflict_engine_exception",
                             "[%.*s] already exists", TEXT_ARG(old->name));
    }
    if ((old == NULL || !text_equal(text_all(&old->body), call->body)) && !add_entry(call, old)) {
        return false;
    }
    if (call->variant == SEARCH_ISM_POLICY) {
        call->status = old == NULL ? 201 : 200;
        return search_serve_get_entry(call);
    }
    return search_acknowledge(call);
}

static bool list_templates(struct search_call *call) {
    struct text *out = &call->engine->out;
    const char *kind = call->variant == SEARCH_TEMPLATE ? "index_template" : "component_template";
    bool any = false;
    text_format(out, "{\"%ss\":[", kind);
    for (const struct search_entry *entry = call->engine->entries; entry != NULL;
         entry = entry->older) {
        if ((int)entry->kind == call->variant && entry->until == WG_TIME_NEVER &&
            search_name_fits(call->names[0], text_all(&entry->name))) {
            text_comma(out);
            text_format(out, "{\"name\":\"%.*s\",\"%s\":%.*s}", TEXT_ARG(entry->name), kind,
                        TEXT_ARG(entry->body));
            any = true;
        }
    }
    text_add(out, "]}");
    return any || refuse_missing(call);
}

bool search_serve_get_entry(struct search_call *call) {
    const struct search_entry *entry = entry_of(call);
    if (call->variant <= SEARCH_TEMPLATE) {
        return list_templates(call);
    }
    if (entry == NULL) {
        return refuse_missing(call);
    }
    text_view policy = scan_get(text_all(&entry->body), "policy");
    policy = policy.len > 0 ? policy : text_of("{}");
    text_format(&call->engine->out,
                entry->kind == SEARCH_ILM_POLICY
                    ? "{\"%.*s\":{\"version\":%lld,\"policy\":%.*s}}"
                    : "{\"_id\":\"%.*s\",\"_seq_no\":%lld,\"_primary_term\":1,\"policy\":%.*s}",
                TEXT_ARG(entry->name), (long long)entry->seq_no, TEXT_ARG(policy));
    return true;
}

bool search_serve_delete_entry(struct search_call *call) {
    struct search_entry *entry = entry_of(call);
    if (entry == NULL) {
        return refuse_missing(call);
    }
    entry->until = call->engine->now;
    return search_acknowledge(call);
}
