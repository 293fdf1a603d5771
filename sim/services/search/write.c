/* One write to one document: its index, the faults that strike it, versions, and the mapping. */
#include "sim/services/search/engine.h"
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
        return search_refuse(
            &call->refusal, 429, "cluster_block_exception",
            "the 2 GiB of the simulated search engine are full: use retention, or a shorter run");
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
    const struct search_version *alive = search_alive(newest);
    bool counts =
        alive != NULL || (newest != NULL && call->engine->now - newest->at < TOMBSTONE_TIME);
    int64_t current = counts ? newest->number : 0;
    *ret_number = scan_int_or(write->version, current + (current < INT64_MAX));
    bool is_newer = *ret_number > current ||
                    (*ret_number == current && text_is(write->version_type, "external_gte"));
    write->is_outdated = (counts && !is_newer) || (write->action == SEARCH_CREATE && alive != NULL);
    bool was_changed = write->if_seq_no.len > 0 &&
                       (alive == NULL || alive->seq_no != scan_int_or(write->if_seq_no, -1));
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
        } else {
            return search_knows_all(body, "doc,upsert,doc_as_upsert,detect_noop", refusal);
        }
    }
    return (member.complete && scan_begins(update->doc, '{')) ||
           search_refuse(refusal, 400, "action_request_validation_exception",
                         "an update needs a [doc]");
}

/* What an update makes of a document; none = it changes nothing. */
static bool updated_source(struct search_call *call, const struct search_write *write,
                           const struct search_version *alive, text_view *ret_source) {
    struct text *merged = &call->engine->merged;
    struct update update = {.writes_always = false};
    if (!read_update(write->body, &update, &call->refusal)) {
        return false;
    }
    if (alive == NULL) {
        *ret_source = update.doc_as_upsert ? update.doc : update.upsert;
        return ret_source->len > 0 ||
               search_refuse(&call->refusal, 404, "document_missing_exception",
                             "[%.*s]: document missing", TEXT_ARG(write->id));
    }
    merged->len = 0;
    scan_merge(merged, alive->source, update.doc);
    bool is_noop = !update.writes_always && text_equal(text_all(merged), alive->source);
    *ret_source = is_noop ? TEXT_NONE : text_all(merged);
    return true;
}

static bool admit(struct search_call *call, struct search_write *write,
                  struct search_version *version) {
    text_view marks[SEARCH_MARK_COUNT] = {{NULL, 0}};
    if (!search_mapping_check(write->target->mapping, version->source, write->routing.len > 0,
                              marks, &call->refusal)) {
        return false;
    }
    if (write->copy_of == NULL) {
        search_identify(call, marks, version);
    }
    write->is_record = version->record.position != 0;
    return true;
}

static void store(struct search_engine *engine, struct search_write *write,
                  struct search_document *document, const struct search_version *version) {
    document =
        document != NULL ? document : search_index_add(write->target, write->id, write->routing);
    const struct search_version *alive = search_alive(document->newest);
    bool deletes = write->action == SEARCH_DELETE;
    search_show_document(engine, alive, version);
    search_index_write(write->target, document, version);
    search_tell_change(engine, alive, version, deletes ? SIM_HOLD_DELETED : SIM_HOLD_OVERWRITTEN);
    write->written = document->newest;
    if (alive != NULL) {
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
        text_format(&engine->scratch, "made-%015llu", (unsigned long long)++engine->made_ids);
        write->id = text_all(&engine->scratch);
    }
    if (write->target == NULL || !search_check_routing(call, write->target, write->routing) ||
        !is_spared(call, write)) {
        return false;
    }
    struct search_document *document = search_index_find(write->target, write->id, write->routing);
    const struct search_version *newest = document == NULL ? NULL : document->newest;
    struct search_version version =
        write->copy_of != NULL ? *write->copy_of : (struct search_version){.source = write->body};
    version.at = engine->now;
    version.writer = call->request->partition;
    if (write->action == SEARCH_UPDATE &&
        !updated_source(call, write, search_alive(newest), &version.source)) {
        return false;
    }
    bool is_noop = write->action == SEARCH_UPDATE && version.source.len == 0;
    if ((write->action != SEARCH_DELETE && !is_noop && !admit(call, write, &version)) ||
        !next_version(call, write, newest, &version.number)) {
        return false;
    }
    if (is_noop) {
        write->written = newest;
        write->status = 200;
        write->result = "noop";
    } else {
        store(engine, write, document, &version);
    }
    if (call->refreshes) {
        write->target->refreshed = write->target->writes;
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
