/* One write to one document: its index, the faults that strike it, versions, and the mapping. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"
#include "waggle/base/hash.h"

#define TOMBSTONE_TIME WG_MINUTE /* for which a deleted document keeps its version */
#define CONFLICT "version_conflict_engine_exception"

/* An alias can be written to if it has one write index, or one index that is not marked otherwise.
 */
static struct search_index *index_for(struct search_call *call, text_view name, bool may_create) {
    struct search_engine *engine = call->engine;
    struct search_index *found = search_index_named(engine, name);
    struct search_index *marked = NULL;
    uint32_t aliased = 0, writable = 0;
    for (struct search_index *index = found == NULL ? engine->indices : NULL; index != NULL;
         index = index->next) {
        if (search_name_fits(text_all(&index->aliases), name)) {
            found = index;
            aliased++;
        }
        if (search_name_fits(text_all(&index->write_aliases), name)) {
            marked = index;
            writable++;
        }
    }
    if (writable == 1) {
        return marked;
    }
    if (aliased > 1 || (aliased == 1 && search_name_fits(text_all(&found->read_aliases), name))) {
        search_refuse(&call->refusal, 400, "illegal_argument_exception",
                      "the alias [%.*s] has no single write index", TEXT_ARG(name));
        return NULL;
    }
    if (found == NULL &&
        (!may_create || sim_service_suffers(engine->service, SIM_TROUBLE_NO_AUTO_CREATE))) {
        search_refuse(&call->refusal, 404, "index_not_found_exception", "no such index [%.*s]",
                      TEXT_ARG(name));
        return NULL;
    }
    return found != NULL ? found : search_create_index(engine, name, TEXT_NONE, &call->refusal);
}

static struct search_index *target_of(struct search_call *call, const struct search_write *write) {
    struct search_engine *engine = call->engine;
    struct search_index *index = engine->last_written;
    if (index == NULL || !text_equal(text_all(&index->name), write->index)) {
        index = index_for(call, write->index, write->action != SEARCH_DELETE);
        engine->last_written = index;
    }
    for (int64_t generation = 2;
         index != NULL && index->rolled_over && write->action <= SEARCH_CREATE; generation++) {
        engine->scratch.len = 0;
        text_put(&engine->scratch, write->index);
        text_add(&engine->scratch, "-");
        text_int(&engine->scratch, generation);
        index = index_for(call, text_all(&engine->scratch), true);
    }
    return index;
}

static bool is_spared(struct search_call *call, const struct search_write *write) {
    static const struct {
        enum sim_trouble trouble;
        bool of_updates;
        uint32_t status;
        const char *type, *reason;
    } troubles[] = {
        {SIM_TROUBLE_READ_ONLY, false, 429, "cluster_block_exception", "the index is read-only"},
        {SIM_TROUBLE_ITEM_BUSY, false, 429, "es_rejected_execution_exception",
         "the queue of writes is full"},
        {SIM_TROUBLE_ITEM_ERROR, false, 503, "unavailable_shards_exception",
         "the primary shard is not active"},
        {SIM_TROUBLE_DOCUMENT_MISSING, true, 404, "document_missing_exception", "document missing"},
        {SIM_TROUBLE_VERSION_CONFLICT, true, 409, CONFLICT, "the document was changed meanwhile"},
    };
    struct sim_service *service = call->engine->service;
    if (call->engine->is_full) {
        return search_refuse(&call->refusal, 429, "cluster_block_exception",
                             "the disk of the search engine is full");
    }
    for (size_t i = 0; i < sizeof troubles / sizeof troubles[0]; i++) {
        if ((!troubles[i].of_updates || write->action == SEARCH_UPDATE) &&
            sim_service_suffers(service, troubles[i].trouble)) {
            return search_refuse(&call->refusal, troubles[i].status, troubles[i].type, "%s",
                                 troubles[i].reason);
        }
    }
    if (write->action != SEARCH_DELETE &&
        sim_service_is_poison(service, wg_hash_bytes(write->id.ptr, write->id.len, 0))) {
        return search_refuse(&call->refusal, 400, "strict_dynamic_mapping_exception",
                             "document [%.*s] does not fit the mapping", TEXT_ARG(write->id));
    }
    return true;
}

/* The number of the new version, if the conditions of the write hold. */
static bool next_version(struct search_call *call, struct search_write *write,
                         const struct search_version *newest, int64_t *ret_number) {
    bool alive = search_is_alive(newest);
    bool counts = alive || (newest->serial != 0 && call->engine->now - newest->at < TOMBSTONE_TIME);
    int64_t current = counts ? newest->number : 0;
    *ret_number = scan_int_or(write->version, current + (current < INT64_MAX));
    bool is_newer = *ret_number > current ||
                    (*ret_number == current && text_is(write->version_type, "external_gte"));
    write->is_outdated = (counts && !is_newer) || (write->action == SEARCH_CREATE && alive);
    bool was_changed = write->if_seq_no.len > 0 &&
                       (!alive || search_seq_no(newest) != scan_int_or(write->if_seq_no, -1));
    if (write->is_outdated || was_changed) {
        return search_refuse(&call->refusal, 409, CONFLICT,
                             "[%.*s]: version conflict, the current version is [%lld]",
                             TEXT_ARG(write->id), (long long)current);
    }
    return true;
}

struct update {
    text_view doc, upsert;
    bool doc_as_upsert, writes_always;
};

static bool read_update(text_view body, struct update *update, struct search_refusal *refusal) {
    struct scan member = scan_members(body);
    while (scan_next(&member)) {
        if (text_is(member.name, "doc")) {
            update->doc = member.value;
        } else if (text_is(member.name, "upsert")) {
            update->upsert = member.value;
        } else if (text_is(member.name, "doc_as_upsert")) {
            update->doc_as_upsert = text_is(member.value, "true");
        } else if (text_is(member.name, "detect_noop")) {
            update->writes_always = text_is(member.value, "false");
        } else if (!text_is(member.name, "_source") || !text_is(member.value, "false")) {
            return search_knows_all(body, "doc,upsert,doc_as_upsert,detect_noop", refusal);
        }
    }
    return (member.complete && scan_begins(update->doc, '{')) ||
           search_refuse(refusal, 400, "action_request_validation_exception",
                         "an update needs a [doc]");
}

/* Merging drops the white space between members, which is no part of a document's content. */
static bool differs_only_in_layout(text_view old, text_view merged) {
    struct text compact[2] = {{.ptr = NULL}, {.ptr = NULL}};
    if (merged.len >= old.len) {
        return false;
    }
    scan_merge(&compact[0], old, old);
    scan_merge(&compact[1], merged, merged);
    bool is_equal = text_equal(text_all(&compact[0]), text_all(&compact[1]));
    text_free(&compact[0]);
    text_free(&compact[1]);
    return is_equal;
}

/* What an update makes of a document; none = it changes nothing. */
static bool updated_source(struct search_call *call, const struct search_write *write,
                           const struct search_version *newest, text_view *ret_source) {
    struct text *merged = &call->engine->merged;
    struct update update = {.writes_always = false};
    if (!read_update(write->body, &update, &call->refusal)) {
        return false;
    }
    if (!search_is_alive(newest)) {
        *ret_source = update.doc_as_upsert ? update.doc : update.upsert;
        return ret_source->len > 0 ||
               search_refuse(&call->refusal, 404, "document_missing_exception",
                             "[%.*s]: document missing", TEXT_ARG(write->id));
    }
    text_view old = search_index_source(write->target, newest, &call->engine->old_source);
    merged->len = 0;
    scan_merge(merged, old, update.doc);
    if (differs_only_in_layout(old, text_all(merged))) {
        merged->len = 0;
        text_put(merged, old);
    }
    bool is_noop = !update.writes_always && text_equal(text_all(merged), old);
    *ret_source = is_noop ? TEXT_NONE : text_all(merged);
    return true;
}

static bool admit(struct search_call *call, struct search_write *write, text_view source,
                  struct search_version *version) {
    text_view marks[SEARCH_MARK_COUNT] = {{NULL, 0}};
    if (!search_mapping_check(write->target->mapping, source, write->routing.len > 0, marks,
                              &call->refusal)) {
        return false;
    }
    if (write->copy_of == NULL) {
        search_identify(call, write->target, marks, source, version);
    }
    write->is_record = version->record.position != 0;
    write->position = write->is_record ? version->record.position
                                       : scan_int_or(marks[SEARCH_MARK_POSITION], 0);
    return true;
}

/* A record that is exported again takes no more room. */
static bool repeats_source(struct search_engine *engine, const struct search_index *index,
                           const struct search_version *newest, text_view source) {
    return newest->source_len == source.len &&
           text_equal(search_index_source(index, newest, &engine->old_source), source);
}

static void store(struct search_call *call, struct search_write *write, uint32_t document,
                  const struct search_version *newest, struct search_version *version,
                  text_view source) {
    struct search_engine *engine = call->engine;
    bool deletes = write->action == SEARCH_DELETE;
    if (engine->watcher != NULL) {
        engine->watcher->will_write(engine->watcher_ctx, write, source);
    }
    if (engine->changes != NULL) {
        engine->changes(engine->ctx, call, write, newest, source);
    }
    if (engine->measures != NULL) {
        engine->measures(call, write, newest, source);
    }
    search_show_document(engine, write->target, newest, version, source);
    version->older = newest->serial;
    version->source_at = newest->source_at;
    version->source_len = (uint32_t)source.len;
    search_index_write(write->target, document, version,
                       repeats_source(engine, write->target, newest, source) ? TEXT_NONE : source);
    search_tell_change(engine, newest, version, deletes ? SIM_HOLD_DELETED : SIM_HOLD_OVERWRITTEN);
    if (search_is_alive(newest)) {
        write->status = 200;
        write->result = deletes ? "deleted" : "updated";
    } else {
        write->status = deletes ? 404 : 201;
        write->result = deletes ? "not_found" : "created";
    }
}

bool search_check_routing(struct search_call *call, const struct search_index *index,
                          text_view routing) {
    return routing.len > 0 || !search_mapping_needs_routing(index->mapping) ||
           search_refuse(&call->refusal, 400, "routing_missing_exception",
                         "routing is required for [%.*s]", TEXT_ARG(index->name));
}

bool search_write(struct search_call *call, struct search_write *write) {
    struct search_engine *engine = call->engine;
    write->target = target_of(call, write);
    if (write->id.len == 0) {
        engine->scratch.len = 0;
        text_format(&engine->scratch, SEARCH_GENERATED_ID "%015llu",
                    (unsigned long long)++engine->made_ids);
        write->id = text_all(&engine->scratch);
    }
    if (write->target == NULL || !search_check_routing(call, write->target, write->routing) ||
        !is_spared(call, write)) {
        return false;
    }
    struct search_index *index = write->target;
    struct search_id_key key = search_id_key_of(write->id, write->routing, index->shards);
    uint32_t document = search_id_find(&index->documents, &key);
    struct search_version newest = search_index_newest(index, document), version = {.serial = 0};
    text_view source = write->body;
    if (write->copy_of != NULL) {
        version = write->copy_of->version;
        source = write->copy_of->source;
    }
    version.at = engine->now;
    version.writer = call->request->partition;
    if (write->action == SEARCH_UPDATE && !updated_source(call, write, &newest, &source)) {
        return false;
    }
    bool is_noop = write->action == SEARCH_UPDATE && source.len == 0;
    if ((write->action != SEARCH_DELETE && !is_noop && !admit(call, write, source, &version)) ||
        !next_version(call, write, &newest, &version.number)) {
        return false;
    }
    if (is_noop) {
        version = newest;
        write->status = 200;
        write->result = "noop";
    } else {
        document = document != SEARCH_NO_ID ? document : search_id_add(&index->documents, &key, 0);
        store(call, write, document, &newest, &version, source);
    }
    write->written_version = version.number;
    write->written_seq_no = search_seq_no(&version);
    if (call->refreshes) {
        index->refreshed = index->versions.count;
    }
    return true;
}

void search_put_error(struct text *out, const struct search_refusal *refusal) {
    text_format(out, "{\"type\":\"%s\",\"reason\":\"", refusal->type);
    text_escaped(out, text_of(refusal->reason));
    text_add(out, "\"}");
}

void search_put_failure(struct text *out, const struct search_refusal *refusal) {
    text_add(out, "{\"error\":");
    search_put_error(out, refusal);
    out->len--; /* the object goes on */
    text_add(out, ",\"root_cause\":[");
    search_put_error(out, refusal);
    text_format(out, "]},\"status\":%u}", refusal->status);
}
