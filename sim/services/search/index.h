/* The documents of one index, each with all versions that it has had. What a search sees, what a
 * restart keeps and what an old copy holds are then all the same question: the last version up to
 * some moment. */
#ifndef SIM_SERVICES_SEARCH_INDEX_H
#define SIM_SERVICES_SEARCH_INDEX_H

#include "sim/services/search/mapping.h"
#include "sim/services/service.h"

struct search_version {
    const struct search_version *older;
    text_view source; /* none = deleted */
    wg_time at;
    int64_t number, seq_no;
    struct sim_held_record record; /* position 0 = the document is no record */
    int64_t sequence;              /* of the record, 0 = it has none */
    uint32_t value_type;           /* a hash of its name */
    uint32_t period;               /* of the request that wrote the record */
    wg_partition_id writer;
};

struct search_document {
    text_view id, routing; /* as between the quotes of JSON */
    const struct search_version *newest;
};

struct search_index {
    struct search_index *next; /* a younger one */
    struct text name;
    struct text aliases; /* with commas between them */
    struct text write_aliases, read_aliases; /* those with `is_write_index` true, and false */
    struct text settings;
    struct text policy;  /* of its retention */
    struct search_mapping *mapping;
    uint32_t shards;
    wg_time created_at;
    bool rolled_over, has_records;
    int64_t writes, refreshed;         /* searches see at least the first `refreshed` of them */
    struct search_document *documents; /* in the order of their first writes */
    size_t count, capacity;
    uint64_t bytes;
    struct search_slot *slots;
    size_t slot_count;
    struct search_block *block;
};

void search_index_free(struct search_index *index);
/* NULL = never written. The same id on another shard is another document. Valid until the next is
 * added. */
struct search_document *search_index_find(const struct search_index *index, text_view id,
                                          text_view routing);
struct search_document *search_index_add(struct search_index *index, text_view id,
                                         text_view routing);
/* Copies it, with its source. */
void search_index_write(struct search_index *index, struct search_document *document,
                        const struct search_version *version);

/* NULL unless it is a version with a source. */
static inline const struct search_version *search_alive(const struct search_version *version) {
    return version != NULL && version->source.len > 0 ? version : NULL;
}
/* What a search finds after a refresh at that time; NULL = nothing. */
static inline const struct search_version *
search_index_visible(const struct search_index *index, const struct search_document *document,
                     wg_time refreshed_at) {
    const struct search_version *version = document->newest;
    while (version != NULL && version->at > refreshed_at && version->seq_no >= index->refreshed) {
        version = version->older;
    }
    return search_alive(version);
}

#endif
