/* Requests for whole indices: making, describing and changing them. */
#include "sim/services/search/engine.h"

bool search_serve_create_index(struct search_call *call) {
    if (search_index_named(call->engine, call->names[0]) != NULL) {
        /* Not as a refusal: that is how exporters make sure of an index, and no cause of a verdict.
         */
        search_refuse(&call->refusal, 400, "resource_already_exists_exception",
                      "index [%.*s] already exists", TEXT_ARG(call->names[0]));
        call->status = 400;
        text_add(&call->engine->out, "{\"status\":400,\"error\":");
        search_put_error(&call->engine->out, &call->refusal);
        text_add(&call->engine->out, "}");
        return true;
    }
    return search_create_index(call->engine, call->names[0], call->body, &call->refusal) != NULL &&
           search_acknowledge(call);
}

static void describe(const struct search_index *index, struct text *out) {
    text_comma(out);
    text_format(out, "\"%.*s\":{\"aliases\":{", TEXT_ARG(index->name));
    for (text_view rest = text_all(&index->aliases); rest.len > 0;) {
        text_view alias = text_cut(&rest, ',');
        text_comma(out);
        text_format(out, "\"%.*s\":{}", TEXT_ARG(alias));
    }
    text_add(out, "},\"mappings\":");
    search_mapping_print(index->mapping, out);
    text_format(out, ",\"settings\":{\"index\":{\"number_of_shards\":\"%u\"", index->shards);
    if (index->policy.len > 0) {
        text_format(out, ",\"lifecycle\":{\"name\":\"%.*s\"}", TEXT_ARG(index->policy));
    }
    text_add(out, "}}}");
}

bool search_serve_describe(struct search_call *call) {
    text_add(&call->engine->out, "{");
    for (const struct search_index *index = call->engine->indices; index != NULL;
         index = index->next) {
        if (search_index_is_meant(index, call->names[0])) {
            describe(index, &call->engine->out);
        }
    }
    text_add(&call->engine->out, "}");
    return search_all_exist(call, call->names[0]);
}

static bool change(struct search_call *call, struct search_index *index) {
    text_view policy =
        scan_get(call->variant == SEARCH_MANAGE ? call->body : TEXT_NONE, "policy_id");
    switch (call->variant) {
    case SEARCH_DROP:
        search_delete_index(call->engine, index, SIM_HOLD_DELETED);
        break;
    case SEARCH_REFRESH:
        index->refreshed = index->writes;
        break;
    case SEARCH_FLUSH:
        call->engine->flushed_at = call->engine->now;
        break;
    case SEARCH_SETTINGS:
        if (call->engine->options->is_opensearch &&
            scan_path(call->body, text_of("index.lifecycle.name")).len > 0) {
            return search_refuse(&call->refusal, 400, "settings_exception",
                                 "OpenSearch has no setting [index.lifecycle.name]");
        }
        search_apply_settings(index, call->body);
        break;
    case SEARCH_MAPPING:
        return search_mapping_extend(index->mapping, call->body, &call->refusal);
    case SEARCH_ALIAS:
    case SEARCH_UNALIAS:
        search_set_alias(index, call->names[1], call->variant == SEARCH_ALIAS);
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
    if (!change_all(call)) {
        return false;
    }
    if (call->variant == SEARCH_REFRESH || call->variant == SEARCH_FLUSH) {
        text_add(&call->engine->out, "{\"_shards\":{\"total\":1,\"successful\":1,\"failed\":0}}");
    } else if (call->variant >= SEARCH_MANAGE) {
        text_add(&call->engine->out, "{\"failures\":false,\"failed_indices\":[]}");
    } else {
        search_acknowledge(call);
    }
    return true;
}

bool search_serve_aliases(struct search_call *call) {
    for (struct scan item = scan_items(scan_get(call->body, "actions")); scan_next(&item);) {
        struct scan action = scan_members(item.value);
        scan_next(&action);
        text_view index = scan_get(action.value, "index"), alias = scan_get(action.value, "alias");
        if (!search_knows_all(item.value, "add,remove", &call->refusal) ||
            !search_knows_all(action.value, "index,alias", &call->refusal)) {
            return false;
        }
        if (!scan_begins(index, '"') || !scan_begins(alias, '"')) {
            return search_refuse(&call->refusal, 400, "illegal_argument_exception",
                                 "[index] or [alias] is missing");
        }
        call->variant = text_is(action.name, "add") ? SEARCH_ALIAS : SEARCH_UNALIAS;
        call->names[0] = scan_text(index);
        call->names[1] = scan_text(alias);
        if (!change_all(call)) {
            return false;
        }
    }
    return search_acknowledge(call);
}
