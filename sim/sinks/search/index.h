/* The documents of one index, each with all versions that it has had. What a search sees, what a
 * restart keeps and what an old copy holds are then all the same question: the last version up to
 * some moment.
 *
 * Ids, versions and sources are paged, so callers get copies. Documents are numbered from 0 in the
 * order of their first writes. */
#ifndef SIM_SERVICES_SEARCH_INDEX_H
#define SIM_SERVICES_SEARCH_INDEX_H

#include "sim/sinks/search/id_table.h"
#include "sim/sinks/search/mapping.h"
#include "sim/sinks/search/summary.h"
#include "sim/sinks/services/service.h"

/* All-zero is no version. */
struct search_version {
    uint32_t serial;     /* counts the writes to its index, from 1 */
    uint32_t older;      /* the serial of the version that it replaced, or 0 */
    uint32_t source_len; /* 0 = deleted */
    wg_partition_id writer;
    uint64_t source_at;
    wg_time at;
    int64_t number;
    struct sim_held_record record; /* position 0 = the document is no record */
    int64_t sequence;              /* of the record, 0 = it has none */
    uint32_t value_type;           /* a hash of its name */
    uint32_t period;               /* of the request that wrote the record */
};

/* How a shard differs from its index. All-zero is not at all. */
struct search_shard {
    wg_time refreshed_at; /* searches also see its versions up to this time, ... */
    uint32_t refreshed;   /* ... and up to this serial */
    bool has_failed;      /* in the latest request that chose failed shards */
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
    struct judge_deque shard_states; /* struct search_shard; may end before the last shard */
    wg_time created_at;
    wg_partition_id copied_by; /* whose reindex created it, or 0; set by search-layout */
    bool has_checked_mapping;  /* search-layout knows which exporter made its mapping */
    uint32_t last_exporter;    /* that stored a document in it: index + 1, 0 = none */
    bool rolled_over, has_records;
    bool is_in_copy; /* of a deleted one: `service.restore` would bring it back */
    bool is_in_dump;
    struct sim_paged_deque dumped;    /* by document: the serial of its version in the dump */
    uint32_t refreshed;               /* searches see at least the versions up to this serial */
    struct search_id_table documents; /* the value is the serial of the newest version, or 0 */
    struct sim_paged_deque versions;  /* by serial - 1 */
    struct sim_paged_bytes sources;
    struct search_summaries summaries;
};

/* One version of a document, with its texts. All-zero is empty. */
struct search_hit {
    struct search_index *index;
    struct search_version version;
    text_view id, routing, source; /* the first two as between the quotes of JSON */
    struct text buffer;            /* holds the texts; the owner frees it */
};

void search_index_free(struct search_index *index);
struct search_shard *search_index_shard(struct search_index *index, uint32_t number);

static inline uint32_t search_index_count(const struct search_index *index) {
    return index->documents.entries.count;
}
/* Of ids and of the sources of all versions. */
static inline uint64_t search_index_bytes(const struct search_index *index) {
    return index->documents.text.size + index->sources.size;
}
static inline bool search_is_alive(const struct search_version *version) {
    return version->source_len > 0;
}
static inline int64_t search_seq_no(const struct search_version *version) {
    return (int64_t)version->serial - 1;
}

/* No version for serial 0. */
struct search_version search_index_version(const struct search_index *index, uint32_t serial);
/* No version for SEARCH_NO_ID. */
struct search_version search_index_newest(const struct search_index *index, uint32_t document);
/* Replaces the content of `buffer`. */
text_view search_index_source(const struct search_index *index,
                              const struct search_version *version, struct text *buffer);
void search_index_load(struct search_index *index, uint32_t document, uint32_t serial,
                       struct search_hit *hit);

/* Stores `version` as the newest of the document, and completes it. The caller has set `older`,
 * and `source_at` if it passes no source because the index already has the same. */
void search_index_write(struct search_index *index, uint32_t document,
                        struct search_version *version, text_view source);
/* Makes an older version, or none, the newest again. */
void search_index_revert(struct search_index *index, uint32_t document, uint32_t serial);

/* The serial of the version that a search sees after a refresh at that time; 0 if it sees none or a
 * deletion. Clears *is_newest if there is a newer version. */
uint32_t search_index_visible(const struct search_index *index, uint32_t document,
                              wg_time refreshed_at, bool *is_newest);

#endif
