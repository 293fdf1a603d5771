/* Queries: match_all, ids, term, terms, match, range, exists, bool and constant_score. */
#ifndef SIM_SERVICES_SEARCH_QUERY_H
#define SIM_SERVICES_SEARCH_QUERY_H

#include "sim/sinks/search/engine.h"

/* A value as its field has indexed it: a number, or else a text. */
struct search_term {
    int64_t number;
    text_view text;
};
/* False: it is null, or nothing of that type. */
bool search_term_of(const struct search_indexing *indexing, text_view value,
                    struct search_term *ret_term);
/* As search_mapping_indexing, and knows `_id`. False: the field cannot be searched here. */
bool search_indexing_of(const struct search_mapping *mapping, text_view *path,
                        struct search_indexing *ret_indexing, struct search_refusal *refusal);
int search_term_order(const struct search_term *a, const struct search_term *b);
/* Whether a member of that name is on the path; a name may stand for several steps. */
static inline bool search_path_step(text_view path, text_view name, text_view *ret_rest) {
    size_t len = name.len;
    if (len > path.len || (len < path.len && path.ptr[len] != '.') ||
        !text_equal(name, (text_view){path.ptr, len})) {
        return false;
    }
    *ret_rest = len == path.len ? TEXT_NONE : text_between(path.ptr + len + 1, path.ptr + path.len);
    return true;
}

/* Which hits may be left out. All-zero is none. */
struct search_limits {
    /* Those after the first `total`, though each index adds `per_index`. 0 = no limit. */
    uint32_t total, per_index;
    bool is_backward; /* each index is read from its end */
    bool only_counts; /* all of them: they are counted in `uncollected` */
    /* Those that have no value of a numeric field in that range. */
    text_view field;
    struct search_range range;
};

/* What a search has found; later writes do not change it. All-zero is empty. */
struct search_hits {
    struct sim_paged_deque places; /* the caller frees them */
    struct search_limits limits;   /* the caller may set them */
    uint32_t uncollected;
};
static inline uint32_t search_hit_count(const struct search_hits *hits) {
    return hits->places.count;
}
void search_hit_load(const struct search_hits *hits, uint32_t i, struct search_hit *hit);
/* The same with an empty source. */
void search_hit_load_names(const struct search_hits *hits, uint32_t i, struct search_hit *hit);
/* Adds what a search of those indices sees and the query (none = all) matches. */
bool search_find(struct search_call *call, text_view indices, text_view query,
                 struct search_hits *hits);

#endif
