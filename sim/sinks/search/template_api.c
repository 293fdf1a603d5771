/* Requests for templates and for policies of retention. Of a policy only the age at which it
 * deletes has an effect. */
#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"

#define ILLEGAL "illegal_argument_exception"

const char *search_acknowledged(struct search_call *call) {
    return sim_service_suffers(call->engine->service, SIM_TROUBLE_NOT_ACKNOWLEDGED) ? "false"
                                                                                    : "true";
}

bool search_acknowledge(struct search_call *call) {
    text_format(&call->engine->out, "{\"acknowledged\":%s}", search_acknowledged(call));
    return true;
}

/* Whether the shortest name that fits a pattern of one template fits a pattern of the other. */
static bool reaches_into(text_view one, text_view other, struct text *name) {
    for (struct scan mine = scan_items(scan_get(one, "index_patterns")); scan_next(&mine);) {
        name->len = 0;
        for (text_view rest = scan_text(mine.value); rest.len > 0;) {
            text_put(name, text_cut(&rest, '*'));
        }
        for (struct scan its = scan_items(scan_get(other, "index_patterns")); scan_next(&its);) {
            if (search_name_fits(scan_text(its.value), text_all(name))) {
                return true;
            }
        }
    }
    return false;
}

static bool overlaps_none(struct search_call *call) {
    struct search_engine *engine = call->engine;
    int64_t priority = scan_int_or(scan_get(call->body, "priority"), 0);
    for (const struct search_entry *entry = engine->entries; entry != NULL; entry = entry->older) {
        text_view other = text_all(&entry->body);
        if (entry->kind == SEARCH_TEMPLATE && entry->until == WG_TIME_NEVER &&
            !text_equal(text_all(&entry->name), call->names[0]) &&
            scan_int_or(scan_get(other, "priority"), 0) == priority &&
            (reaches_into(call->body, other, &engine->scratch) ||
             reaches_into(other, call->body, &engine->scratch))) {
            return search_refuse(&call->refusal, 400, ILLEGAL,
                                 "the patterns of template [%.*s] overlap with those of [%.*s], "
                                 "which has the same priority",
                                 TEXT_ARG(call->names[0]), TEXT_ARG(entry->name));
        }
    }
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
    text_view layer = scan_get(call->body, "template");
    if (!search_knows_all(call->body, "index_patterns,template,composed_of,priority,version,_meta",
                          &call->refusal) ||
        !search_check_layer(call->engine, layer, &call->refusal) ||
        (call->variant == SEARCH_TEMPLATE && !overlaps_none(call))) {
        return false;
    }
    /* The limit on fields may come from another template. */
    struct search_mapping *mapping =
        search_mapping_new(scan_get(layer, "mappings"), INT32_MAX, &call->refusal);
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

static void put_layer(text_view layer, struct text *out) {
    text_add(out, "{");
    for (struct scan member = scan_members(layer); scan_next(&member);) {
        struct text settings = {.ptr = NULL};
        if (text_is(member.name, "settings")) {
            search_settings_merge(&settings, member.value);
        }
        text_comma(out);
        text_format(out, "\"%.*s\":", TEXT_ARG(member.name));
        text_put(out, settings.len > 0 ? text_all(&settings) : member.value);
        text_free(&settings);
    }
    text_add(out, "}");
}

/* As real engines show it: patterns and components are lists, and settings have one form. */
static void put_template(const struct search_entry *entry, struct text *out) {
    text_view body = text_all(&entry->body), layer = scan_get(body, "template");
    text_view patterns = scan_get(body, "index_patterns");
    text_add(out, "{");
    for (struct scan member = scan_members(body); scan_next(&member);) {
        text_comma(out);
        text_format(out, "\"%.*s\":", TEXT_ARG(member.name));
        if (member.value.ptr == patterns.ptr && scan_begins(patterns, '"')) {
            text_format(out, "[%.*s]", TEXT_ARG(patterns));
        } else if (member.value.ptr == layer.ptr) {
            put_layer(layer, out);
        } else {
            text_put(out, member.value);
        }
    }
    if (entry->kind == SEARCH_TEMPLATE && scan_get(body, "composed_of").len == 0) {
        text_add(out, ",\"composed_of\":[]");
    }
    text_add(out, "}");
}

static bool list_templates(struct search_call *call) {
    struct text *out = &call->engine->out;
    const char *kind = call->variant == SEARCH_TEMPLATE ? "index_template" : "component_template";
    bool any = false;
    text_format(out, "{\"%ss\":[", kind);
    for (const struct search_entry *entry = call->engine->entries; entry != NULL;
         entry = entry->older) {
        if ((int)entry->kind == call->variant && entry->until == WG_TIME_NEVER &&
            (call->names[0].len == 0 || search_name_fits(call->names[0], text_all(&entry->name)))) {
            text_comma(out);
            text_format(out, "{\"name\":\"%.*s\",\"%s\":", TEXT_ARG(entry->name), kind);
            put_template(entry, out);
            text_add(out, "}");
            any = true;
        }
    }
    text_add(out, "]}");
    return any || call->names[0].len == 0 || refuse_missing(call);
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
    struct text *out = &call->engine->out;
    long long version = entry->seq_no + 1;
    if (entry->kind == SEARCH_ILM_POLICY) {
        int64_t age_ms = (call->engine->now - entry->from) / WG_MS;
        text_format(out, "{\"%.*s\":{\"version\":%lld,\"modified_date\":\"", TEXT_ARG(entry->name),
                    version);
        date_format(out, DATE_ISO, sim_service_wall_ms(call->engine->service) - age_ms);
        text_format(out, "\",\"policy\":%.*s}}", TEXT_ARG(policy));
    } else {
        text_format(out,
                    "{\"_id\":\"%.*s\",\"_version\":%lld,\"_seq_no\":%lld,\"_primary_term\":1,"
                    "\"policy\":%.*s}",
                    TEXT_ARG(entry->name), version, version - 1, TEXT_ARG(policy));
    }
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
