/* See second_copy.h. Indices that differ in any other way, such as in a date, are the exporter's
 * own choice. */
#include "sim/sinks/search/second_copy.h"

#include "sim/sinks/services/copies.h"

#include <ctype.h>

/* "8.6.0" in "zeebe-record_job_8.6.0_2026-01-01"; empty if the name has none. */
static text_view version_in(const struct search_index *index) {
    for (text_view rest = text_all(&index->name); rest.len > 0;) {
        text_view part = text_cut(&rest, '_');
        size_t dots = 0, digits = 0;
        for (size_t i = 0; i < part.len; i++) {
            dots += part.ptr[i] == '.';
            digits += isdigit((unsigned char)part.ptr[i]) != 0;
        }
        if (dots == 2 && dots + digits == part.len && part.ptr[1] == '.') {
            return part;
        }
    }
    return TEXT_NONE;
}

static bool has_same_document(struct search_index *index, const struct search_write *write,
                              const struct sim_held_record *record) {
    struct search_id_key key = search_id_key_of(write->id, write->routing, index->shards);
    struct search_version found =
        search_index_newest(index, search_id_find(&index->documents, &key));
    return search_is_alive(&found) && found.record.position == record->position &&
           found.record.partition == record->partition;
}

void search_explain_second_copy(const struct search_call *call, const struct search_write *write) {
    struct search_engine *engine = call->engine;
    const struct sim_held_record *record = &(struct sim_held_record){
        call->request->exporter, call->request->partition, write->position, 0};
    if (!write->is_record || !sim_service_holds_once(engine->service, record)) {
        return;
    }
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        bool has_other_version = !text_equal(version_in(index), version_in(write->target));
        if (index != write->target && (has_other_version || index->rolled_over) &&
            has_same_document(index, write, record)) {
            sim_service_note_other_index(engine->service, record, has_other_version);
            return;
        }
    }
}
