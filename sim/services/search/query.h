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

struct search_hit {
    struct search_index *index;
    text_view id, routing;
    const struct search_version *version;
};
struct search_hits {
    struct search_hit *items; /* the caller frees them */
    size_t count, capacity;
};
/* Adds what a search of those indices sees and the query (none = all) matches. */
bool search_find(struct search_call *call, text_view indices, text_view query,
                 struct search_hits *hits);

#endif
