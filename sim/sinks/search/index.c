/* Versions and sources are only ever appended, and freed with their index. */
#include "sim/sinks/search/index.h"

#include <stdlib.h>

void search_index_free(struct search_index *index) {
    search_mapping_free(index->mapping);
    text_free(&index->name);
    text_free(&index->aliases);
    text_free(&index->write_aliases);
    text_free(&index->read_aliases);
    text_free(&index->settings);
    text_free(&index->policy);
    search_id_table_free(&index->documents);
    sim_paged_free(&index->versions);
    sim_paged_free(&index->dumped);
    sim_paged_bytes_free(&index->sources);
    search_summaries_free(&index->summaries);
    judge_deque_free(&index->shard_states);
    free(index);
}

struct search_shard *search_index_shard(struct search_index *index, uint32_t number) {
    index->shard_states.elem = sizeof(struct search_shard);
    while (index->shard_states.count <= number) {
        judge_deque_push(&index->shard_states);
    }
    return judge_deque_at(&index->shard_states, number);
}

static const struct search_version *version_at(const struct search_index *index, uint64_t serial) {
    static const struct search_version none;
    return serial == 0 ? &none : sim_paged_at_sized(&index->versions, serial - 1, sizeof none);
}

struct search_version search_index_version(const struct search_index *index, uint32_t serial) {
    return *version_at(index, serial);
}

struct search_version search_index_newest(const struct search_index *index, uint32_t document) {
    bool is_known = document != SEARCH_NO_ID;
    return *version_at(index, is_known ? search_id_at(&index->documents, document)->value : 0);
}

text_view search_index_source(const struct search_index *index,
                              const struct search_version *version, struct text *buffer) {
    return sim_paged_text(&index->sources, version->source_at, version->source_len, buffer);
}

void search_index_load(struct search_index *index, uint32_t document, uint32_t serial,
                       struct search_hit *hit) {
    struct search_id_entry entry = *search_id_at(&index->documents, document);
    size_t names_len = (size_t)entry.id_len + entry.routing_len;
    hit->index = index;
    hit->version = *version_at(index, serial);
    char *text = text_room(&hit->buffer, names_len + hit->version.source_len);
    sim_paged_copy(&index->documents.text, entry.text_at, names_len, text);
    sim_paged_copy(&index->sources, hit->version.source_at, hit->version.source_len,
                   text + names_len);
    hit->id = (text_view){text, entry.id_len};
    hit->routing = (text_view){text + entry.id_len, entry.routing_len};
    hit->source = (text_view){text + names_len, hit->version.source_len};
}

void search_index_revert(struct search_index *index, uint32_t document, uint32_t serial) {
    struct search_id_entry *entry = sim_paged_edit(&index->documents.entries, document);
    entry->value = serial;
    search_summaries_outdate(&index->summaries, document);
}

void search_index_write(struct search_index *index, uint32_t document,
                        struct search_version *version, text_view source) {
    if (source.len > 0) {
        version->source_at = sim_paged_append(&index->sources, source.ptr, source.len);
    }
    version->serial = index->versions.count + 1;
    index->versions.elem = sizeof *version;
    *(struct search_version *)sim_paged_push_blank(&index->versions) = *version;
    index->has_records = index->has_records || version->record.position != 0;
    search_index_revert(index, document, version->serial);
}

uint32_t search_index_visible(const struct search_index *index, uint32_t document,
                              wg_time refreshed_at, bool *is_newest) {
    struct search_id_entry entry = *search_id_at(&index->documents, document);
    uint32_t refreshed = index->refreshed;
    if (entry.shard < index->shard_states.count) {
        const struct search_shard *shard = judge_deque_at(&index->shard_states, entry.shard);
        refreshed_at = shard->refreshed_at > refreshed_at ? shard->refreshed_at : refreshed_at;
        refreshed = shard->refreshed > refreshed ? shard->refreshed : refreshed;
    }
    const struct search_version *version = version_at(index, entry.value);
    while (version->at > refreshed_at && version->serial > refreshed) {
        version = version_at(index, version->older);
        *is_newest = false;
    }
    return search_is_alive(version) ? version->serial : 0;
}
