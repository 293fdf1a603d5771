/* Requests for whole indices: making, describing and changing them. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"

bool search_serve_create_index(struct search_call *call) {
    if (search_index_named(call->engine, call->names[0]) != NULL) {
        /* Not as a refusal: that is how exporters make sure of an index, and no cause of a verdict.
         */
        search_refuse(&call->refusal, 400, "resource_already_exists_exception",
                      "index [%.*s] already exists", TEXT_ARG(call->names[0]));
        call->status = 400;
        search_put_failure(&call->engine->out, &call->refusal);
        return true;
    }
    if (search_create_index(call->engine, call->names[0], call->body, &call->refusal) == NULL) {
        return false;
    }
    const char *acknowledged = search_acknowledged(call);
    text_format(&call->engine->out,
                "{\"acknowledged\":%s,\"shards_acknowledged\":%s,\"index\":\"%.*s\"}", acknowledged,
                acknowledged, TEXT_ARG(call->names[0]));
    return true;
}

/* Those that fit the patterns, or all without any; returns whether there was one. */
static bool put_aliases(const struct search_index *index, text_view patterns, struct text *out) {
    bool any = false;
    text_add(out, "\"aliases\":{");
    for (text_view rest = text_all(&index->aliases); rest.len > 0;) {
        text_view alias = text_cut(&rest, ',');
        bool writes = search_name_fits(text_all(&index->write_aliases), alias);
        if (patterns.len > 0 && !search_name_fits(patterns, alias)) {
            continue;
        }
        text_comma(out);
        text_format(out, "\"%.*s\":{", TEXT_ARG(alias));
        if (writes || search_name_fits(text_all(&index->read_aliases), alias)) {
            text_format(out, "\"is_write_index\":%s", writes ? "true" : "false");
        }
        text_add(out, "}");
        any = true;
    }
    text_add(out, "}");
    return any;
}

static void describe(const struct search_index *index, int part, struct text *out) {
    text_comma(out);
    text_format(out, "\"%.*s\":{", TEXT_ARG(index->name));
    if (part == SEARCH_ALL_PARTS) {
        put_aliases(index, TEXT_NONE, out);
    }
    if (part != SEARCH_ITS_SETTINGS) {
        text_comma(out);
        text_add(out, "\"mappings\":");
        search_mapping_print(index->mapping, out);
    }
    if (part != SEARCH_ITS_MAPPING) {
        text_comma(out);
        text_format(out, "\"settings\":%.*s", TEXT_ARG(index->settings));
    }
    text_add(out, "}");
}

bool search_serve_describe(struct search_call *call) {
    text_add(&call->engine->out, "{");
    for (const struct search_index *index = call->engine->indices; index != NULL;
         index = index->next) {
        if (search_index_is_meant(index, call->names[0])) {
            describe(index, call->variant, &call->engine->out);
        }
    }
    text_add(&call->engine->out, "}");
    return search_all_exist(call, call->names[0]);
}

bool search_serve_get_aliases(struct search_call *call) {
    struct text *out = &call->engine->out;
    text_view wanted = call->names[call->variant], indices = call->names[1 - call->variant];
    text_add(out, "{");
    for (const struct search_index *index = call->engine->indices; index != NULL;
         index = index->next) {
        size_t before = out->len;
        text_comma(out);
        text_format(out, "\"%.*s\":{", TEXT_ARG(index->name));
        bool is_shown = put_aliases(index, wanted, out) || wanted.len == 0;
        text_add(out, "}");
        out->len = is_shown && search_index_is_meant(index, indices) ? out->len : before;
    }
    bool is_missing =
        out->len == 1 && wanted.len > 0 && memchr(wanted.ptr, '*', wanted.len) == NULL;
    text_add(out, "}");
    return search_all_exist(call, indices) &&
           (!is_missing || search_refuse(&call->refusal, 404, "aliases_not_found_exception",
                                         "alias [%.*s] missing", TEXT_ARG(wanted)));
}

static bool change_settings(struct search_call *call, struct search_index *index) {
    text_view wrapped = scan_get(call->body, "settings");
    text_view json = wrapped.len > 0 ? wrapped : call->body;
    if (scan_path(json, text_of("index.number_of_shards")).len > 0 ||
        scan_get(json, "number_of_shards").len > 0) {
        return search_refuse(&call->refusal, 400, "illegal_argument_exception",
                             "[index.number_of_shards] of an index cannot be changed");
    }
    if (!search_settings_check(call->engine, json, &call->refusal)) {
        return false;
    }
    search_apply_settings(index, json);
    return true;
}

static bool change(struct search_call *call, struct search_index *index) {
    text_view policy =
        scan_get(call->variant == SEARCH_MANAGE ? call->body : TEXT_NONE, "policy_id");
    if (call->engine->watcher != NULL) {
        call->engine->watcher->will_change(call->engine->watcher_ctx, index,
                                           (enum search_change)call->variant);
    }
    switch (call->variant) {
    case SEARCH_DROP:
        search_delete_index(call->engine, index, SIM_HOLD_DELETED);
        break;
    case SEARCH_REFRESH:
        search_refresh_index(call, index);
        break;
    case SEARCH_FLUSH:
        if (call->failed_shards == 0) {
            call->engine->flushed_at = call->engine->now;
        }
        break;
    case SEARCH_SETTINGS:
        return change_settings(call, index);
    case SEARCH_MAPPING:
        return search_mapping_extend(index->mapping, call->body, &call->refusal);
    case SEARCH_ALIAS:
        if (!search_knows_all(call->body, "is_write_index,index,indices,alias,aliases",
                              &call->refusal)) {
            return false;
        }
        search_add_alias(index, call->names[1], call->body);
        break;
    case SEARCH_UNALIAS:
        search_remove_alias(index, call->names[1]);
        break;
    default:
        index->policy.len = 0;
        text_put(&index->policy, scan_begins(policy, '"') ? scan_text(policy) : TEXT_NONE);
    }
    return true;
}

static bool change_all(struct search_call *call) {
    if (!search_all_exist(call, call->names[0])) {
        return false;
    }
    for (struct search_index *index = call->engine->indices, *next = NULL; index != NULL;
         index = next) {
        next = index->next;
        if (search_index_is_meant(index, call->names[0]) && !change(call, index)) {
            return false;
        }
    }
    return true;
}

bool search_serve_change(struct search_call *call) {
    bool is_for_shards = call->variant == SEARCH_REFRESH || call->variant == SEARCH_FLUSH;
    if (is_for_shards) {
        search_choose_failed_shards(call, call->names[0]);
    }
    if (!change_all(call)) {
        return false;
    }
    if (is_for_shards) {
        text_add(&call->engine->out, "{");
        search_put_shards(call, false);
        text_add(&call->engine->out, "}");
    } else if (call->variant >= SEARCH_MANAGE) {
        text_add(&call->engine->out, "{\"failures\":false,\"failed_indices\":[]}");
    } else {
        search_acknowledge(call);
    }
    return true;
}

/* `call->body` is the action, which names one or several of each. */
static bool change_aliases(struct search_call *call) {
    text_view indices = scan_get(call->body, "indices"), aliases = scan_get(call->body, "aliases");
    indices = indices.len > 0 ? indices : scan_get(call->body, "index");
    aliases = aliases.len > 0 ? aliases : scan_get(call->body, "alias");
    if (indices.len == 0 || aliases.len == 0) {
        return search_refuse(&call->refusal, 400, "illegal_argument_exception",
                             "[index] or [alias] is missing");
    }
    for (struct scan index = scan_items(indices); scan_next(&index);) {
        for (struct scan alias = scan_items(aliases); scan_next(&alias);) {
            call->names[0] = scan_text(index.value);
            call->names[1] = scan_text(alias.value);
            if (!scan_begins(index.value, '"') || !scan_begins(alias.value, '"')) {
                return search_refuse(&call->refusal, 400, "illegal_argument_exception",
                                     "[index] or [alias] is no name");
            }
            if (!change_all(call)) {
                return false;
            }
        }
    }
    return true;
}

bool search_serve_aliases(struct search_call *call) {
    for (struct scan item = scan_items(scan_get(call->body, "actions")); scan_next(&item);) {
        struct scan action = scan_members(item.value);
        scan_next(&action);
        call->variant = text_is(action.name, "add") ? SEARCH_ALIAS : SEARCH_UNALIAS;
        call->body = action.value;
        if (!search_knows_all(item.value, "add,remove", &call->refusal) || !change_aliases(call)) {
            return false;
        }
    }
    return search_acknowledge(call);
}
