/* Requests for documents by their ids: `_bulk`, `_doc`, `_create`, `_update`. A bulk is read whole
 * before any of it is done, and then each item succeeds or fails by itself. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"
#include "waggle/base/hash.h"

#define ILLEGAL "illegal_argument_exception"
#define INVALID "action_request_validation_exception"
#define LONGEST_ID 512u

static const char *const actions[] = {"index", "create", "update", "delete"};

static bool is_valid(const struct search_write *write, struct search_refusal *refusal) {
    bool is_external =
        text_is(write->version_type, "external") || text_is(write->version_type, "external_gte");
    if (write->index.len == 0 || (write->id.len == 0 && write->action >= SEARCH_UPDATE)) {
        return search_refuse(refusal, 400, INVALID, "index or id is missing");
    }
    if (write->id.len > LONGEST_ID) {
        return search_refuse(refusal, 400, INVALID, "an id has at most %u bytes", LONGEST_ID);
    }
    if ((is_external || write->version.len > 0) &&
        (!is_external || scan_int_or(write->version, -1) < 0 || write->action == SEARCH_UPDATE ||
         write->action == SEARCH_CREATE)) {
        return search_refuse(refusal, 400, INVALID,
                             "only index and delete take a version, and only an external one");
    }
    return true;
}

static bool read_option(struct search_write *write, text_view name, text_view value) {
    if (scan_begins(value, '{') || scan_begins(value, '[')) {
        return false;
    }
    value = scan_begins(value, 'n') ? TEXT_NONE : scan_text(value);
    if (text_is(name, "_index")) {
        write->index = value;
    } else if (text_is(name, "_id")) {
        write->id = value;
    } else if (text_is(name, "routing")) {
        write->routing = value;
    } else if (text_is(name, "version")) {
        write->version = value;
    } else if (text_is(name, "version_type")) {
        write->version_type = value;
    } else if (text_is(name, "if_seq_no")) {
        write->if_seq_no = value;
    } else {
        return text_is(name, "retry_on_conflict") || text_is(name, "if_primary_term") ||
               (text_is(name, "require_alias") && text_is(value, "false"));
    }
    return true;
}

/* Behind that character and the space around it; NULL = it is not there. */
static const char *behind(const char *at, const char *end, char mark) {
    at = at == NULL ? end : scan_space(at, end);
    return at < end && *at == mark ? scan_space(at + 1, end) : NULL;
}

/* {"index":{"_id":...}}, in one pass. */
static bool read_action(text_view line, struct search_write *write) {
    const char *end = line.ptr + line.len, *name = behind(line.ptr, end, '{');
    const char *name_end = name == NULL ? NULL : scan_string(name, end);
    const char *options = behind(name_end, end, ':');
    if (options == NULL) {
        return false;
    }
    while (!text_is(scan_text(text_between(name, name_end)), actions[write->action])) {
        if (write->action == SEARCH_DELETE) {
            return false;
        }
        write->action++;
    }
    struct scan option = scan_members(text_between(options, end));
    while (scan_next(&option) && read_option(write, option.name, option.value)) {
    }
    return option.complete && behind(behind(option.at, end, '}'), end, '}') == end;
}

static bool refuse_action(struct search_call *call, text_view line, size_t number) {
    struct scan action = scan_members(line);
    scan_next(&action);
    for (struct scan option = scan_members(action.value); scan_next(&option);) {
        if (search_name_fits(text_of("pipeline,require_*,dynamic_templates,_source,list_*"),
                             option.name)) {
            return search_not_simulated(&call->refusal, ILLEGAL,
                                        "[%.*s] of a bulk item is not simulated",
                                        TEXT_ARG(option.name));
        }
    }
    return search_refuse(&call->refusal, 400, ILLEGAL, "line [%zu] is no action: %.*s", number,
                         TEXT_ARG(line));
}

static text_view next_line(text_view *rest) {
    text_view line = text_cut(rest, '\n');
    return line.len == 0
               ? TEXT_NONE
               : text_between(scan_space(line.ptr, line.ptr + line.len), line.ptr + line.len);
}

static bool read_bulk(struct search_call *call, size_t *count) {
    struct search_engine *engine = call->engine;
    text_view rest = call->body, routing = search_parameter(call, "routing");
    if (rest.len > 0 && rest.ptr[rest.len - 1] != '\n') {
        return search_refuse(&call->refusal, 400, ILLEGAL, "a bulk must end with a newline");
    }
    for (size_t number = 1; rest.len > 0; number++) {
        text_view line = next_line(&rest);
        if (line.len == 0) {
            continue;
        }
        engine->items =
            sim_must_grow(engine->items, &engine->item_capacity, *count + 1, sizeof *engine->items);
        struct search_write *write = &engine->items[(*count)++];
        *write = (struct search_write){.index = call->names[0], .routing = routing};
        if (!read_action(line, write)) {
            return refuse_action(call, line, number);
        }
        if (!is_valid(write, &call->refusal)) {
            return false;
        }
        if (write->action != SEARCH_DELETE) {
            write->body = next_line(&rest);
            number++;
        }
    }
    return *count > 0 || search_refuse(&call->refusal, 400, INVALID, "the bulk is empty");
}

static void put_address(struct text *out, text_view index, text_view id) {
    text_add(out, "{\"_index\":\"");
    text_put(out, index);
    text_add(out, "\",\"_id\":\"");
    text_put(out, id);
    text_add(out, "\"");
}

static void put_version(struct text *out, int64_t number, int64_t seq_no) {
    text_add(out, ",\"_version\":");
    text_int(out, number);
    text_add(out, ",\"_seq_no\":");
    text_int(out, seq_no);
    text_add(out, ",\"_primary_term\":1");
}

static void put_success(struct text *out, const struct search_write *write) {
    put_address(out, text_all(&write->target->name), write->id);
    put_version(out, write->written_version, write->written_seq_no);
    text_add(out, ",\"result\":\"");
    text_add(out, write->result);
    text_add(out, "\",\"_shards\":{\"total\":1,\"successful\":1,\"failed\":0}");
}

/* `refusal` NULL = it was done. `briefly`: no more than its status, then. */
static void put_item(struct text *out, const struct search_write *write,
                     const struct search_refusal *refusal, bool briefly) {
    text_comma(out);
    text_add(out, "{\"");
    text_add(out, actions[write->action]);
    text_add(out, "\":");
    if (briefly) {
        text_add(out, "{");
    } else if (refusal == NULL) {
        put_success(out, write);
    } else {
        put_address(out, write->index, write->id);
    }
    text_comma(out);
    text_add(out, "\"status\":");
    text_int(out, refusal == NULL ? write->status : refusal->status);
    if (refusal != NULL) {
        text_add(out, ",\"error\":");
        search_put_error(out, refusal);
    }
    text_add(out, "}}");
}

/* Whether `filter_path` asks for no more of an item than status and error. Any other filter gets
 * the whole answer. */
static bool wants_little(const struct search_call *call) {
    text_view paths = search_parameter(call, "filter_path");
    bool little = paths.len > 0;
    while (little && paths.len > 0) {
        little = search_name_fits(text_of("took,errors,items.*.status,items.*.error"),
                                  text_cut(&paths, ','));
    }
    return little;
}

static void note_if_invalid(const struct search_call *call, bool done) {
    call->answer->has_invalid_document |= !done && call->refusal.status == 400;
}

bool search_serve_bulk(struct search_call *call) {
    struct text *out = &call->engine->out;
    size_t count = 0;
    bool errors = false, is_stored = true, has_records = false, briefly = wants_little(call);
    if (!read_bulk(call, &count)) {
        note_if_invalid(call, false);
        return false;
    }
    call->answer->documents = (uint32_t)count;
    text_add(out, "{\"took\":1,\"errors\":");
    size_t errors_at = out->len;
    text_add(out, "false,\"items\":[");
    for (size_t i = 0; i < count; i++) {
        struct search_write *write = &call->engine->items[i];
        bool done = !search_part_fails(call) && search_write(call, write);
        put_item(out, write, done ? NULL : &call->refusal, briefly);
        errors = errors || !done;
        note_if_invalid(call, done);
        if (!done && call->answer->failed_items++ == 0) {
            call->answer->first_failed_item = (uint32_t)i + 1;
            call->answer->item_status = call->refusal.status;
        }
        has_records = has_records || write->is_record;
        if (is_stored && !done && !write->is_outdated) {
            sim_service_refuses(call->engine->service, "%u %s: %s", call->refusal.status,
                                call->refusal.type, call->refusal.reason);
            is_stored = false;
        }
    }
    text_add(out, "]}");
    if (errors) {
        static const char as_long_as_false[] = {'t', 'r', 'u', 'e', ' '};
        memcpy(out->ptr + errors_at, as_long_as_false, sizeof as_long_as_false);
    }
    if (is_stored && !has_records) {
        search_tell_positions(call);
    }
    return true;
}

bool search_serve_write(struct search_call *call) {
    bool creates =
        call->variant == SEARCH_INDEX && text_is(search_parameter(call, "op_type"), "create");
    struct search_write write = {.action =
                                     creates ? SEARCH_CREATE : (enum search_action)call->variant,
                                 .index = call->names[0],
                                 .id = call->names[1],
                                 .routing = search_parameter(call, "routing"),
                                 .version = search_parameter(call, "version"),
                                 .version_type = search_parameter(call, "version_type"),
                                 .if_seq_no = search_parameter(call, "if_seq_no"),
                                 .body = call->variant == SEARCH_DELETE ? TEXT_NONE : call->body};
    bool done = is_valid(&write, &call->refusal) && search_write(call, &write);
    note_if_invalid(call, done);
    if ((done || write.is_outdated) && !write.is_record) {
        search_tell_positions(call);
    }
    if (done) {
        call->status = write.status;
        put_success(&call->engine->out, &write);
        text_add(&call->engine->out, "}");
    }
    return done;
}

struct lookup {
    text_view indices, id, routing, fields;
    const struct search_index *index; /* where it was found, or NULL */
    struct search_version version;
    text_view source; /* valid until the next lookup */
};

/* Unlike a search, it sees what has not been refreshed. False = refused. */
static bool look_up(struct search_call *call, struct lookup *lookup) {
    for (struct search_index *index = call->engine->indices; index != NULL; index = index->next) {
        if (!search_index_is_meant(index, lookup->indices)) {
            continue;
        }
        if (!search_check_routing(call, index, lookup->routing)) {
            return false;
        }
        struct search_id_key key = search_id_key_of(lookup->id, lookup->routing, index->shards);
        lookup->version = search_index_newest(index, search_id_find(&index->documents, &key));
        if (search_is_alive(&lookup->version)) {
            lookup->index = index;
            lookup->source =
                search_index_source(index, &lookup->version, &call->engine->old_source);
            return true;
        }
    }
    return search_all_exist(call, lookup->indices);
}

static void put_lookup(struct text *out, const struct lookup *lookup) {
    if (lookup->index == NULL) {
        put_address(out, lookup->indices, lookup->id);
        text_add(out, ",\"found\":false}");
        return;
    }
    put_address(out, text_all(&lookup->index->name), lookup->id);
    put_version(out, lookup->version.number, search_seq_no(&lookup->version));
    if (lookup->routing.len > 0) {
        text_format(out, ",\"_routing\":\"%.*s\"", TEXT_ARG(lookup->routing));
    }
    text_add(out, ",\"found\":true");
    if (!text_is(lookup->fields, "false")) {
        text_add(out, ",\"_source\":");
        search_put_source(out, lookup->source, lookup->fields);
    }
    text_add(out, "}");
}

static struct lookup lookup_of(const struct search_call *call) {
    return (struct lookup){.indices = call->names[0],
                           .id = call->names[1],
                           .routing = search_parameter(call, "routing"),
                           .fields = search_source_parameters(call)};
}

bool search_serve_get(struct search_call *call) {
    struct lookup lookup = lookup_of(call);
    bool good = look_up(call, &lookup);
    call->status = lookup.index == NULL ? 404 : 200;
    put_lookup(&call->engine->out, &lookup);
    return good;
}

bool search_serve_source(struct search_call *call) {
    struct lookup lookup = lookup_of(call);
    if (!look_up(call, &lookup)) {
        return false;
    }
    if (lookup.index == NULL) {
        return search_refuse(&call->refusal, 404, "resource_not_found_exception",
                             "there is no document [%.*s]", TEXT_ARG(lookup.id));
    }
    search_put_source(&call->engine->out, lookup.source, lookup.fields);
    return true;
}

/* A member that is a string, without its quotes. */
static text_view string_or(text_view object, const char *name, text_view otherwise) {
    text_view value = scan_get(object, name);
    return scan_begins(value, '"') ? scan_text(value) : otherwise;
}

bool search_serve_multi_get(struct search_call *call) {
    struct text *out = &call->engine->out;
    text_view ids = scan_get(call->body, "ids");
    text_add(out, "{\"docs\":[");
    for (struct scan item = scan_items(ids.len > 0 ? ids : scan_get(call->body, "docs"));
         scan_next(&item);) {
        struct lookup lookup = lookup_of(call);
        text_view id = ids.len > 0 ? item.value : scan_get(item.value, "_id");
        lookup.indices = string_or(item.value, "_index", lookup.indices);
        lookup.routing = string_or(item.value, "routing", lookup.routing);
        lookup.id = scan_begins(id, '{') || scan_begins(id, '[') ? TEXT_NONE : scan_text(id);
        text_view fields = scan_get(item.value, "_source");
        lookup.fields = fields.len > 0 ? fields : lookup.fields;
        if (!search_knows_all(item.value, "_index,_id,routing,_source", &call->refusal)) {
            return false;
        }
        if (lookup.indices.len == 0 || lookup.id.len == 0) {
            return search_refuse(&call->refusal, 400, INVALID, "index or id is missing");
        }
        text_comma(out);
        if (!search_part_fails(call) && look_up(call, &lookup)) {
            put_lookup(out, &lookup);
        } else {
            put_address(out, lookup.indices, lookup.id);
            text_add(out, ",\"error\":");
            search_put_error(out, &call->refusal);
            text_add(out, "}");
        }
    }
    text_add(out, "]}");
    return search_knows_all(call->body, "ids,docs", &call->refusal);
}

/* What an exporter gives to sink_put need not be JSON: a digest stands for it. */
bool search_serve_sink_flush(struct search_call *call) {
    const struct sim_service_request *request = call->request;
    struct text *text = &call->engine->merged;
    const char *bytes = request->body;
    for (size_t i = 0; i < request->position_count; bytes += request->document_bytes[i++]) {
        text->len = 0;
        text_format(text,
                    "%u-%u-%lld "
                    "{\"partitionId\":%u,\"position\":%lld,\"valueType\":\"\",\"digest\":\"%llx\"}",
                    request->exporter, request->partition, (long long)request->positions[i],
                    request->partition, (long long)request->positions[i],
                    (unsigned long long)wg_hash_bytes(bytes, request->document_bytes[i], 0));
        struct search_write write = {.index = text_of("records"), .body = text_all(text)};
        write.id = text_cut(&write.body, ' ');
        if (!search_write(call, &write)) {
            return false;
        }
    }
    return true;
}
