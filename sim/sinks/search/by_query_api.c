/* `_reindex` and `_delete_by_query`. They work on what a search sees, and what they have done stays
 * done when a document fails. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/query.h"

#include <stdio.h>

struct tally {
    size_t created, changed, conflicts;
};

static void work_on(struct search_call *call, struct search_write write,
                    const struct search_hit *hit, bool proceeds, struct tally *tally) {
    struct text *out = &call->engine->out;
    char seq_no[24];
    write.id = hit->id;
    write.routing = hit->routing;
    if (write.action == SEARCH_DELETE) {
        snprintf(seq_no, sizeof seq_no, "%lld", (long long)search_seq_no(&hit->version));
        write.index = text_all(&hit->index->name);
        write.if_seq_no = text_of(seq_no);
    } else {
        write.copy_of = hit;
    }
    bool fails_quietly = search_part_fails(call); /* the status stays 200 */
    if (!fails_quietly && search_write(call, &write)) {
        tally->created += write.status == 201;
        tally->changed += write.status == 200;
        return;
    }
    uint32_t status = call->refusal.status;
    tally->conflicts += status == 409;
    if (status != 409 || !proceeds) {
        call->status = status > call->status && !fails_quietly ? status : call->status;
        text_comma(out);
        text_format(
            out, "{\"index\":\"%.*s\",\"type\":\"_doc\",\"id\":\"%.*s\",\"status\":%u,\"cause\":",
            TEXT_ARG(write.index), TEXT_ARG(hit->id), status);
        search_put_error(out, &call->refusal);
        text_add(out, "}");
    }
}

/* `value` may be absent. */
static bool take_limit(struct search_call *call, text_view value, int64_t *limit) {
    int64_t given = 0;
    if (value.len == 0) {
        return true;
    }
    if (!scan_int(value, &given) || given < 1 || given > INT32_MAX) {
        return search_refuse(&call->refusal, 400, "illegal_argument_exception",
                             "[max_docs] must be a positive integer, not [%.*s]", TEXT_ARG(value));
    }
    if (*limit != INT64_MAX && *limit != given) {
        return search_refuse(&call->refusal, 400, "illegal_argument_exception",
                             "[max_docs] differs between the URL and the body");
    }
    *limit = given;
    return true;
}

/* `value` may be absent. */
static bool take_conflicts(struct search_call *call, text_view value, bool *proceeds) {
    *proceeds |= text_is(value, "proceed");
    return value.len == 0 || text_is(value, "proceed") || text_is(value, "abort") ||
           search_refuse(&call->refusal, 400, "illegal_argument_exception",
                         "[conflicts] must be proceed or abort, not [%.*s]", TEXT_ARG(value));
}

static bool work_on_all(struct search_call *call, text_view indices, text_view query,
                        struct search_write write) {
    struct text *out = &call->engine->out;
    struct search_hits hits = {.places = {.count = 0}};
    struct search_hit hit = {.index = NULL};
    struct tally tally = {.created = 0};
    bool proceeds = false, deletes = write.action == SEARCH_DELETE;
    int64_t limit = INT64_MAX;
    if (!take_limit(call, scan_get(call->body, "max_docs"), &limit) ||
        !take_limit(call, search_parameter(call, "max_docs"), &limit) ||
        !take_conflicts(call, scan_text(scan_get(call->body, "conflicts")), &proceeds) ||
        !take_conflicts(call, search_parameter(call, "conflicts"), &proceeds)) {
        return false;
    }
    search_choose_failed_shards(call, indices);
    bool found = search_has_working_shard(call) && search_find(call, indices, query, &hits);
    text_add(out, "{\"took\":1,\"timed_out\":false,\"failures\":[");
    search_put_shard_failures(call, indices);
    size_t count = search_hit_count(&hits);
    count = (uint64_t)limit < count ? (size_t)limit : count;
    for (uint32_t i = 0; found && i < count; i++) {
        search_hit_load(&hits, i, &hit);
        work_on(call, write, &hit, proceeds, &tally);
    }
    text_format(out,
                "],\"total\":%zu,\"created\":%zu,\"updated\":%zu,\"deleted\":%zu,\"version_"
                "conflicts\":%zu,\"batches\":%d,\"noops\":0,\"retries\":{\"bulk\":0,\"search\":0},"
                "\"throttled_millis\":0,\"requests_per_second\":-1.0,\"throttled_until_millis\":0}",
                count, tally.created, deletes ? 0 : tally.changed, deletes ? tally.changed : 0,
                tally.conflicts, count > 0);
    text_free(&hit.buffer);
    sim_paged_free(&hits.places);
    return found;
}

bool search_serve_reindex(struct search_call *call) {
    text_view source = scan_get(call->body, "source"), dest = scan_get(call->body, "dest");
    struct search_write write = {
        .index = scan_text(scan_get(dest, "index")),
        .action = text_is(scan_get(dest, "op_type"), "\"create\"") ? SEARCH_CREATE : SEARCH_INDEX};
    struct text indices = {.ptr = NULL};
    for (struct scan name = scan_items(scan_get(source, "index")); scan_next(&name);) {
        text_comma(&indices);
        text_put(&indices, scan_text(name.value));
    }
    bool is_valid = (indices.len > 0 && scan_begins(scan_get(dest, "index"), '"') &&
                     !search_name_fits(text_all(&indices), write.index)) ||
                    search_refuse(&call->refusal, 400, "action_request_validation_exception",
                                  "a reindex needs two different indices");
    bool done = is_valid && search_knows_all(call->body, "source,dest,conflicts", &call->refusal) &&
                search_knows_all(source, "index,query,size", &call->refusal) &&
                search_knows_all(dest, "index,op_type", &call->refusal) &&
                work_on_all(call, text_all(&indices), scan_get(source, "query"), write);
    text_free(&indices);
    return done;
}

bool search_serve_delete_by_query(struct search_call *call) {
    text_view query = scan_get(call->body, "query");
    if (query.len == 0) {
        return search_refuse(&call->refusal, 400, "action_request_validation_exception",
                             "the query is missing");
    }
    return search_knows_all(call->body, "query,conflicts,max_docs", &call->refusal) &&
           work_on_all(call, call->names[0], query, (struct search_write){.action = SEARCH_DELETE});
}
