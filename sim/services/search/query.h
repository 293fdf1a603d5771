/* Queries: match_all, ids, term, terms, match, range, exists, bool and constant_score. */
#ifndef SIM_SERVICES_SEARCH_QUERY_H
#define SIM_SERVICES_SEARCH_QUERY_H

#include "sim/services/search/engine.h"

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

/* What a search has found; later writes do not change it. All-zero is empty. */
struct search_hits {
    struct sim_paged_deque places; /* the caller frees them */
};
static inline uint32_t search_hit_count(const struct search_hits *hits) {
    return hits->places.count;
}
void search_hit_load(const struct search_hits *hits, uint32_t i, struct search_hit *hit);
/* Adds what a search of those indices sees and the query (none = all) matches. */
bool search_find(struct search_call *call, text_view indices, text_view query,
                 struct search_hits *hits);

#endif
