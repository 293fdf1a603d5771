/* Tells the judges which records the search engine holds: those that are a document each, and
 * those that an exporter has worked into the documents of a request. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"
#include "waggle/base/hash.h"

/* No exporter skips so many records; a position that far ahead is told, but never forgotten. */
#define FARTHEST_STEP (INT64_C(1) << 27)

static struct search_stream *stream_of(const struct search_call *call) {
    const struct search_engine *engine = call->engine;
    const struct sim_service_request *request = call->request;
    bool known = request->exporter < engine->exporters && request->partition >= 1 &&
                 request->partition <= engine->partitions;
    return known ? &engine->streams[request->exporter * engine->partitions + request->partition - 1]
                 : NULL;
}

/* Two chains of sixteen bytes a step: one of eight would wait for each multiplication. */
static uint64_t content_hash(text_view source) {
    const uint8_t *at = (const uint8_t *)source.ptr;
    uint64_t even = 1, odd = 2;
    size_t left = source.len;
    for (; left >= 32; left -= 32, at += 32) {
        even = wg_hash_mix(even ^ wg_hash_load8(at), wg_hash_load8(at + 8));
        odd = wg_hash_mix(odd ^ wg_hash_load8(at + 16), wg_hash_load8(at + 24));
    }
    return wg_hash_bytes(at, left, wg_hash_mix(even, odd)) | 1;
}

void search_identify(const struct search_call *call, const struct search_index *index,
                     const text_view *marks, text_view source, struct search_version *version) {
    const struct search_stream *stream = stream_of(call);
    text_view type = marks[SEARCH_MARK_VALUE_TYPE];
    int64_t partition = scan_int_or(marks[SEARCH_MARK_PARTITION], 0);
    int64_t position = scan_int_or(marks[SEARCH_MARK_POSITION], 0);
    bool is_entity = type.len == 0 && (call->request->position_count > 0 ||
                                       (stream != NULL && stream->names_positions));
    is_entity |= !sim_service_index_holds_records(call->engine->service, call->request->exporter,
                                                  text_all(&index->name), type.len > 0);
    if (is_entity) { /* it is no record, but a purge must delete it */
        version->record =
            (struct sim_held_record){call->request->exporter, call->request->partition, 0, 0};
    }
    if (is_entity && partition == call->request->partition) {
        sim_service_note_written(call->engine->service, call->request->exporter,
                                 call->request->partition, position);
    }
    if (is_entity || partition < 1 || partition > call->engine->partitions || position < 1) {
        sim_service_note_other_document(call->engine->service, call->request->exporter);
        return;
    }
    version->record = (struct sim_held_record){call->request->exporter, (wg_partition_id)partition,
                                               position, content_hash(source)};
    version->sequence = scan_int_or(marks[SEARCH_MARK_SEQUENCE], 0);
    version->period = call->request->period;
    /* An exporter that was enabled anew has lost its counters, by no fault of its own. */
    if (version->sequence != 0 &&
        !sim_service_note_numbered(call->engine->service, &version->record, version->period)) {
        version->record.hash = 0;
    }
    version->value_type = (uint32_t)wg_hash_bytes(type.ptr, type.len, 0);
}

void search_show_document(struct search_engine *engine, const struct search_index *index,
                          const struct search_version *before, const struct search_version *after,
                          text_view source) {
    if (after->record.position == 0) {
        return;
    }
    bool changes = before->record.position == after->record.position &&
                   before->record.partition == after->record.partition &&
                   before->record.hash != after->record.hash && before->record.hash != 0 &&
                   after->record.hash != 0;
    sim_service_show_document(engine->service, &after->record, source,
                              changes ? search_index_source(index, before, &engine->old_source)
                                      : TEXT_NONE);
}

void search_tell_change(struct search_engine *engine, const struct search_version *before,
                        const struct search_version *after, enum sim_holding gone) {
    bool was = before != NULL && before->record.position != 0;
    bool is = after != NULL && after->record.position != 0;
    bool stays = was && is && before->record.position == after->record.position &&
                 before->record.partition == after->record.partition;
    if (was && !stays) {
        sim_service_holds(engine->service, &before->record, gone);
    }
    if (is && !(stays && gone == SIM_HOLD_FORGOTTEN)) {
        sim_service_holds(engine->service, &after->record,
                          stays ? SIM_HOLD_REPLACED : SIM_HOLD_ADDED);
    }
}

static void remember(struct search_stream *stream, size_t position, wg_time now) {
    while (stream->stored_at.count <= position) {
        *(wg_time *)sim_paged_push_blank(&stream->stored_at) = WG_TIME_NEVER;
    }
    wg_time *at = sim_paged_edit(&stream->stored_at, position);
    *at = *at == WG_TIME_NEVER ? now : *at;
}

void search_tell_positions(const struct search_call *call) {
    const struct sim_service_request *request = call->request;
    struct search_stream *stream = stream_of(call);
    for (size_t i = 0; stream != NULL && i < request->position_count; i++) {
        struct sim_held_record record = {request->exporter, request->partition,
                                         request->positions[i], 0};
        stream->names_positions = true;
        if (record.position > 0 && record.position < UINT32_MAX &&
            record.position < stream->stored_at.count + FARTHEST_STEP) {
            remember(stream, (size_t)record.position, call->engine->now);
        }
        sim_service_holds(call->engine->service, &record, SIM_HOLD_REPLACED);
    }
}

void search_forget_positions(struct search_engine *engine, wg_time after) {
    for (uint32_t i = 0; i < engine->exporters * engine->partitions; i++) {
        struct search_stream *stream = &engine->streams[i];
        struct sim_held_record record = {i / engine->partitions, i % engine->partitions + 1, 0, 0};
        for (uint32_t position = 0; position < stream->stored_at.count; position++) {
            wg_time at = *(const wg_time *)sim_paged_at(&stream->stored_at, position);
            if (at != WG_TIME_NEVER && at > after) {
                *(wg_time *)sim_paged_edit(&stream->stored_at, position) = WG_TIME_NEVER;
                record.position = position;
                sim_service_holds(engine->service, &record, SIM_HOLD_FORGOTTEN);
            }
        }
    }
}

/* --- purges ----------------------------------------------------------------------------------- */

static bool belongs_to(const struct search_index *index, uint32_t document, uint32_t exporter) {
    struct search_version version = search_index_newest(index, document);
    return search_is_alive(&version) && version.record.partition != 0 &&
           version.record.exporter == exporter;
}

uint64_t search_count_exported(struct search_engine *engine, uint32_t exporter) {
    uint64_t count = 0;
    search_engine_advance(engine);
    for (const struct search_index *index = engine->indices; index != NULL; index = index->next) {
        for (uint32_t i = 0; i < search_index_count(index); i++) {
            count += belongs_to(index, i, exporter);
        }
    }
    return count;
}

void search_delete_exported(struct search_engine *engine, uint32_t exporter) {
    struct sim_service_request request = {.exporter = exporter, .partition = 1, .is_purge = true};
    struct sim_service_answer answer = {.status = 200};
    struct search_call call = {.engine = engine, .request = &request, .answer = &answer};
    struct search_hit names = {.index = NULL};
    search_engine_advance(engine);
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        for (uint32_t i = 0; i < search_index_count(index); i++) {
            if (belongs_to(index, i, exporter)) {
                search_index_load(index, i, 0, &names);
                search_write(&call, &(struct search_write){.action = SEARCH_DELETE,
                                                           .index = text_all(&index->name),
                                                           .id = names.id,
                                                           .routing = names.routing});
            }
        }
    }
    text_free(&names.buffer);
}
